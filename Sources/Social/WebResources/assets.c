// Styles, scripts, pictures, translations and sample data.
#include "tables.h"

static const unsigned char starling_css[] = {
#embed "Assets/starling.css"
};
static const unsigned char groups_css[] = {
#embed "Assets/groups.css"
};
static const unsigned char menus_css[] = {
#embed "Assets/menus.css"
};
static const unsigned char menu_svg[] = {
#embed "Assets/menu.svg"
};
static const unsigned char composer_css[] = {
#embed "Assets/composer.css"
};
static const unsigned char starling_png[] = {
#embed "Assets/starling.png"
};
static const unsigned char starling_svg[] = {
#embed "Assets/starling.svg"
};
static const unsigned char starling_webmanifest[] = {
#embed "Assets/starling.webmanifest"
};
static const unsigned char thumbnail_png[] = {
#embed "Assets/thumbnail.png"
};
static const unsigned char ar_json[] = {
#embed "Languages/ar.json"
};
static const unsigned char de_json[] = {
#embed "Languages/de.json"
};
static const unsigned char en_json[] = {
#embed "Languages/en.json"
};
static const unsigned char es_json[] = {
#embed "Languages/es.json"
};
static const unsigned char fr_json[] = {
#embed "Languages/fr.json"
};
static const unsigned char ja_json[] = {
#embed "Languages/ja.json"
};
static const unsigned char icons_svg[] = {
#embed "Assets/icons.svg"
};
static const unsigned char openapi_json[] = {
#embed "openapi.json"
};
static const unsigned char texts_js[] = {
#embed "Assets/Script/texts.js"
};
static const unsigned char times_js[] = {
#embed "Assets/Script/times.js"
};
static const unsigned char menus_js[] = {
#embed "Assets/Script/menus.js"
};
static const unsigned char lost_js[] = {
#embed "Assets/Script/lost.js"
};
static const unsigned char paging_js[] = {
#embed "Assets/Script/paging.js"
};
static const unsigned char strip_js[] = {
#embed "Assets/Script/strip.js"
};
static const unsigned char marker_js[] = {
#embed "Assets/Script/marker.js"
};
static const unsigned char unread_js[] = {
#embed "Assets/Script/unread.js"
};
static const unsigned char position_js[] = {
#embed "Assets/Script/position.js"
};
static const unsigned char frame_js[] = {
#embed "Assets/Script/frame.js"
};
static const unsigned char viewer_html[] = {
#embed "Viewer/viewer.html"
};
static const unsigned char viewer_css[] = {
#embed "Viewer/viewer.css"
};
static const unsigned char viewer_js[] = {
#embed "Viewer/viewer.js"
};
static const unsigned char renew_js[] = {
#embed "Assets/Script/renew.js"
};
static const unsigned char live_js[] = {
#embed "Assets/Script/live.js"
};
static const unsigned char pictures_js[] = {
#embed "Assets/Script/pictures.js"
};
static const unsigned char drafts_js[] = {
#embed "Assets/Script/drafts.js"
};
static const unsigned char compose_js[] = {
#embed "Assets/Script/compose.js"
};
static const unsigned char elsewhere_js[] = {
#embed "Assets/Script/elsewhere.js"
};
static const unsigned char names_js[] = {
#embed "Assets/Script/names.js"
};
static const unsigned char retries_js[] = {
#embed "Assets/Script/retries.js"
};
static const unsigned char previews_js[] = {
#embed "Assets/Script/previews.js"
};
static const unsigned char remote_js[] = {
#embed "Assets/Script/remote.js"
};
static const unsigned char arrival_js[] = {
#embed "Assets/Script/arrival.js"
};
static const unsigned char actions_js[] = {
#embed "Assets/Script/actions.js"
};
static const unsigned char send_js[] = {
#embed "Assets/Script/send.js"
};
static const unsigned char marks_js[] = {
#embed "Assets/Script/marks.js"
};
static const unsigned char gallery_js[] = {
#embed "Assets/Script/gallery.js"
};
static const unsigned char keys_js[] = {
#embed "Assets/Script/keys.js"
};
static const unsigned char cluster_js[] = {
#embed "Assets/Script/cluster.js"
};
static const unsigned char copy_js[] = {
#embed "Assets/Script/copy.js"
};
static const unsigned char once_js[] = {
#embed "Assets/Script/once.js"
};
static const unsigned char posts_js[] = {
#embed "Assets/Script/posts.js"
};
static const unsigned char settings_css[] = {
#embed "Assets/settings.css"
};
static const unsigned char counter_js[] = {
#embed "Assets/Script/counter.js"
};
static const unsigned char uploads_js[] = {
#embed "Assets/Script/uploads.js"
};
static const unsigned char attachments_js[] = {
#embed "Assets/Script/attachments.js"
};
static const unsigned char tools_js[] = {
#embed "Assets/Script/tools.js"
};
static const unsigned char readers_js[] = {
#embed "Assets/Script/readers.js"
};
static const unsigned char form_js[] = {
#embed "Assets/Script/form.js"
};
static const unsigned char passkeys_js[] = {
#embed "Assets/Script/passkeys.js"
};
static const unsigned char zone_js[] = {
#embed "Assets/Script/zone.js"
};
static const unsigned char push_js[] = {
#embed "Assets/Script/push.js"
};
static const unsigned char scripted_css[] = {
#embed "Assets/scripted.css"
};
static const unsigned char worker_js[] = {
#embed "Assets/Script/worker.js"
};
static const unsigned char starling_192_png[] = {
#embed "Assets/starling-192.png"
};
static const unsigned char common_passwords_txt[] = {
#embed "common-passwords.txt"
};
static const unsigned char bread_jpg[] = {
#embed "Sample/bread.jpg"
};
static const unsigned char cat_jpg[] = {
#embed "Sample/cat.jpg"
};
static const unsigned char harbour_jpg[] = {
#embed "Sample/harbour.jpg"
};
static const unsigned char moon_jpg[] = {
#embed "Sample/moon.jpg"
};
static const unsigned char starlings_jpg[] = {
#embed "Sample/starlings.jpg"
};
static const unsigned char sample_groups_json[] = {
#embed "sample-groups.json"
};
static const unsigned char sample_people_json[] = {
#embed "sample-people.json"
};
static const unsigned char sample_posts_json[] = {
#embed "sample-posts.json"
};

const struct web_resource web_assets[] = {
    {"starling.css", starling_css, sizeof starling_css},
    {"groups.css", groups_css, sizeof groups_css},
    {"menus.css", menus_css, sizeof menus_css},
    {"menu.svg", menu_svg, sizeof menu_svg},
    {"composer.css", composer_css, sizeof composer_css},
    {"starling.png", starling_png, sizeof starling_png},
    {"starling.svg", starling_svg, sizeof starling_svg},
    {"starling.webmanifest", starling_webmanifest, sizeof starling_webmanifest},
    {"thumbnail.png", thumbnail_png, sizeof thumbnail_png},
    {"ar.json", ar_json, sizeof ar_json},
    {"de.json", de_json, sizeof de_json},
    {"en.json", en_json, sizeof en_json},
    {"es.json", es_json, sizeof es_json},
    {"fr.json", fr_json, sizeof fr_json},
    {"ja.json", ja_json, sizeof ja_json},
    {"icons.svg", icons_svg, sizeof icons_svg},
    {"openapi.json", openapi_json, sizeof openapi_json},
    {"texts.js", texts_js, sizeof texts_js},
    {"times.js", times_js, sizeof times_js},
    {"menus.js", menus_js, sizeof menus_js},
    {"lost.js", lost_js, sizeof lost_js},
    {"paging.js", paging_js, sizeof paging_js},
    {"strip.js", strip_js, sizeof strip_js},
    {"marker.js", marker_js, sizeof marker_js},
    {"unread.js", unread_js, sizeof unread_js},
    {"position.js", position_js, sizeof position_js},
    {"frame.js", frame_js, sizeof frame_js},
    {"viewer.html", viewer_html, sizeof viewer_html},
    {"viewer.css", viewer_css, sizeof viewer_css},
    {"viewer.js", viewer_js, sizeof viewer_js},
    {"renew.js", renew_js, sizeof renew_js},
    {"live.js", live_js, sizeof live_js},
    {"pictures.js", pictures_js, sizeof pictures_js},
    {"drafts.js", drafts_js, sizeof drafts_js},
    {"compose.js", compose_js, sizeof compose_js},
    {"elsewhere.js", elsewhere_js, sizeof elsewhere_js},
    {"names.js", names_js, sizeof names_js},
    {"retries.js", retries_js, sizeof retries_js},
    {"previews.js", previews_js, sizeof previews_js},
    {"remote.js", remote_js, sizeof remote_js},
    {"actions.js", actions_js, sizeof actions_js},
    {"arrival.js", arrival_js, sizeof arrival_js},
    {"send.js", send_js, sizeof send_js},
    {"marks.js", marks_js, sizeof marks_js},
    {"gallery.js", gallery_js, sizeof gallery_js},
    {"keys.js", keys_js, sizeof keys_js},
    {"cluster.js", cluster_js, sizeof cluster_js},
    {"copy.js", copy_js, sizeof copy_js},
    {"once.js", once_js, sizeof once_js},
    {"posts.js", posts_js, sizeof posts_js},
    {"settings.css", settings_css, sizeof settings_css},
    {"counter.js", counter_js, sizeof counter_js},
    {"uploads.js", uploads_js, sizeof uploads_js},
    {"attachments.js", attachments_js, sizeof attachments_js},
    {"tools.js", tools_js, sizeof tools_js},
    {"readers.js", readers_js, sizeof readers_js},
    {"form.js", form_js, sizeof form_js},
    {"passkeys.js", passkeys_js, sizeof passkeys_js},
    {"zone.js", zone_js, sizeof zone_js},
    {"push.js", push_js, sizeof push_js},
    {"scripted.css", scripted_css, sizeof scripted_css},
    {"worker.js", worker_js, sizeof worker_js},
    {"starling-192.png", starling_192_png, sizeof starling_192_png},
    {"common-passwords.txt", common_passwords_txt, sizeof common_passwords_txt},
    {"bread.jpg", bread_jpg, sizeof bread_jpg},
    {"cat.jpg", cat_jpg, sizeof cat_jpg},
    {"harbour.jpg", harbour_jpg, sizeof harbour_jpg},
    {"moon.jpg", moon_jpg, sizeof moon_jpg},
    {"starlings.jpg", starlings_jpg, sizeof starlings_jpg},
    {"sample-groups.json", sample_groups_json, sizeof sample_groups_json},
    {"sample-people.json", sample_people_json, sizeof sample_people_json},
    {"sample-posts.json", sample_posts_json, sizeof sample_posts_json},
};
const size_t web_asset_count = sizeof web_assets / sizeof *web_assets;
