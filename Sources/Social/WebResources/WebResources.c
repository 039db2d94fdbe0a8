// The files that are part of the program. The compiler copies them; as arrays in Swift they took it half a minute.
#include "WebResources.h"

#include <string.h>

#pragma clang diagnostic ignored "-Wc23-extensions"

static const unsigned char starling_css[] = {
#embed "Assets/starling.css"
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
static const unsigned char about_mustache[] = {
#embed "Templates/about.mustache"
};
static const unsigned char account_mustache[] = {
#embed "Templates/account.mustache"
};
static const unsigned char admin_mustache[] = {
#embed "Templates/admin.mustache"
};
static const unsigned char adminlog_mustache[] = {
#embed "Templates/adminlog.mustache"
};
static const unsigned char adminpeople_mustache[] = {
#embed "Templates/adminpeople.mustache"
};
static const unsigned char adminperson_mustache[] = {
#embed "Templates/adminperson.mustache"
};
static const unsigned char admintabs_mustache[] = {
#embed "Templates/admintabs.mustache"
};
static const unsigned char admintopics_mustache[] = {
#embed "Templates/admintopics.mustache"
};
static const unsigned char answer_mustache[] = {
#embed "Templates/answer.mustache"
};
static const unsigned char backups_mustache[] = {
#embed "Templates/backups.mustache"
};
static const unsigned char cluster_mustache[] = {
#embed "Templates/cluster.mustache"
};
static const unsigned char clusterfigures_mustache[] = {
#embed "Templates/clusterfigures.mustache"
};
static const unsigned char code_mustache[] = {
#embed "Templates/code.mustache"
};
static const unsigned char collection_mustache[] = {
#embed "Templates/collection.mustache"
};
static const unsigned char collectionfields_mustache[] = {
#embed "Templates/collectionfields.mustache"
};
static const unsigned char collectionitem_mustache[] = {
#embed "Templates/collectionitem.mustache"
};
static const unsigned char collections_mustache[] = {
#embed "Templates/collections.mustache"
};
static const unsigned char editcollection_mustache[] = {
#embed "Templates/editcollection.mustache"
};
static const unsigned char compose_mustache[] = {
#embed "Templates/compose.mustache"
};
static const unsigned char conversation_mustache[] = {
#embed "Templates/conversation.mustache"
};
static const unsigned char data_mustache[] = {
#embed "Templates/data.mustache"
};
static const unsigned char devices_mustache[] = {
#embed "Templates/devices.mustache"
};
static const unsigned char emoji_mustache[] = {
#embed "Templates/emoji.mustache"
};
static const unsigned char error_mustache[] = {
#embed "Templates/error.mustache"
};
static const unsigned char embed_mustache[] = {
#embed "Templates/embed.mustache"
};
static const unsigned char embedding_mustache[] = {
#embed "Templates/embedding.mustache"
};
static const unsigned char filter_mustache[] = {
#embed "Templates/filter.mustache"
};
static const unsigned char filters_mustache[] = {
#embed "Templates/filters.mustache"
};
static const unsigned char follows_mustache[] = {
#embed "Templates/follows.mustache"
};
static const unsigned char form_mustache[] = {
#embed "Templates/form.mustache"
};
static const unsigned char hidden_mustache[] = {
#embed "Templates/hidden.mustache"
};
static const unsigned char history_mustache[] = {
#embed "Templates/history.mustache"
};
static const unsigned char import_mustache[] = {
#embed "Templates/import.mustache"
};
static const unsigned char importstate_mustache[] = {
#embed "Templates/importstate.mustache"
};
static const unsigned char invitations_mustache[] = {
#embed "Templates/invitations.mustache"
};
static const unsigned char layout_mustache[] = {
#embed "Templates/layout.mustache"
};
static const unsigned char list_mustache[] = {
#embed "Templates/list.mustache"
};
static const unsigned char listfields_mustache[] = {
#embed "Templates/listfields.mustache"
};
static const unsigned char lists_mustache[] = {
#embed "Templates/lists.mustache"
};
static const unsigned char messages_mustache[] = {
#embed "Templates/messages.mustache"
};
static const unsigned char moderation_mustache[] = {
#embed "Templates/moderation.mustache"
};
static const unsigned char moving_mustache[] = {
#embed "Templates/moving.mustache"
};
static const unsigned char newcomer_mustache[] = {
#embed "Templates/newcomer.mustache"
};
static const unsigned char notifications_mustache[] = {
#embed "Templates/notifications.mustache"
};
static const unsigned char password_mustache[] = {
#embed "Templates/password.mustache"
};
static const unsigned char person_mustache[] = {
#embed "Templates/person.mustache"
};
static const unsigned char personlists_mustache[] = {
#embed "Templates/personlists.mustache"
};
static const unsigned char postform_mustache[] = {
#embed "Templates/postform.mustache"
};
static const unsigned char preferences_mustache[] = {
#embed "Templates/preferences.mustache"
};
static const unsigned char federation_mustache[] = {
#embed "Templates/federation.mustache"
};
static const unsigned char queues_mustache[] = {
#embed "Templates/queues.mustache"
};
static const unsigned char relation_mustache[] = {
#embed "Templates/relation.mustache"
};
static const unsigned char relays_mustache[] = {
#embed "Templates/relays.mustache"
};
static const unsigned char scheduled_mustache[] = {
#embed "Templates/scheduled.mustache"
};
static const unsigned char search_mustache[] = {
#embed "Templates/search.mustache"
};
static const unsigned char settings_mustache[] = {
#embed "Templates/settings.mustache"
};
static const unsigned char site_mustache[] = {
#embed "Templates/site.mustache"
};
static const unsigned char someone_mustache[] = {
#embed "Templates/someone.mustache"
};
static const unsigned char spaces_mustache[] = {
#embed "Templates/spaces.mustache"
};
static const unsigned char storage_mustache[] = {
#embed "Templates/storage.mustache"
};
static const unsigned char suggestions_mustache[] = {
#embed "Templates/suggestions.mustache"
};
static const unsigned char thread_mustache[] = {
#embed "Templates/thread.mustache"
};
static const unsigned char timeline_mustache[] = {
#embed "Templates/timeline.mustache"
};
static const unsigned char topicitem_mustache[] = {
#embed "Templates/topicitem.mustache"
};
static const unsigned char topicrights_mustache[] = {
#embed "Templates/topicrights.mustache"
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
static const unsigned char worker_js[] = {
#embed "Assets/Script/worker.js"
};
static const unsigned char starling_192_png[] = {
#embed "Assets/starling-192.png"
};
static const unsigned char offline_mustache[] = {
#embed "Templates/offline.mustache"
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
static const unsigned char sample_people_json[] = {
#embed "sample-people.json"
};
static const unsigned char sample_posts_json[] = {
#embed "sample-posts.json"
};

static const struct web_resource resources[] = {
    {"starling.css", starling_css, sizeof starling_css},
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
    {"about.mustache", about_mustache, sizeof about_mustache},
    {"account.mustache", account_mustache, sizeof account_mustache},
    {"admin.mustache", admin_mustache, sizeof admin_mustache},
    {"adminlog.mustache", adminlog_mustache, sizeof adminlog_mustache},
    {"adminpeople.mustache", adminpeople_mustache, sizeof adminpeople_mustache},
    {"adminperson.mustache", adminperson_mustache, sizeof adminperson_mustache},
    {"admintabs.mustache", admintabs_mustache, sizeof admintabs_mustache},
    {"admintopics.mustache", admintopics_mustache, sizeof admintopics_mustache},
    {"answer.mustache", answer_mustache, sizeof answer_mustache},
    {"backups.mustache", backups_mustache, sizeof backups_mustache},
    {"cluster.mustache", cluster_mustache, sizeof cluster_mustache},
    {"clusterfigures.mustache", clusterfigures_mustache, sizeof clusterfigures_mustache},
    {"code.mustache", code_mustache, sizeof code_mustache},
    {"collection.mustache", collection_mustache, sizeof collection_mustache},
    {"collectionfields.mustache", collectionfields_mustache, sizeof collectionfields_mustache},
    {"collectionitem.mustache", collectionitem_mustache, sizeof collectionitem_mustache},
    {"collections.mustache", collections_mustache, sizeof collections_mustache},
    {"editcollection.mustache", editcollection_mustache, sizeof editcollection_mustache},
    {"compose.mustache", compose_mustache, sizeof compose_mustache},
    {"conversation.mustache", conversation_mustache, sizeof conversation_mustache},
    {"data.mustache", data_mustache, sizeof data_mustache},
    {"devices.mustache", devices_mustache, sizeof devices_mustache},
    {"emoji.mustache", emoji_mustache, sizeof emoji_mustache},
    {"error.mustache", error_mustache, sizeof error_mustache},
    {"embed.mustache", embed_mustache, sizeof embed_mustache},
    {"embedding.mustache", embedding_mustache, sizeof embedding_mustache},
    {"filter.mustache", filter_mustache, sizeof filter_mustache},
    {"filters.mustache", filters_mustache, sizeof filters_mustache},
    {"follows.mustache", follows_mustache, sizeof follows_mustache},
    {"form.mustache", form_mustache, sizeof form_mustache},
    {"hidden.mustache", hidden_mustache, sizeof hidden_mustache},
    {"history.mustache", history_mustache, sizeof history_mustache},
    {"import.mustache", import_mustache, sizeof import_mustache},
    {"importstate.mustache", importstate_mustache, sizeof importstate_mustache},
    {"invitations.mustache", invitations_mustache, sizeof invitations_mustache},
    {"layout.mustache", layout_mustache, sizeof layout_mustache},
    {"list.mustache", list_mustache, sizeof list_mustache},
    {"listfields.mustache", listfields_mustache, sizeof listfields_mustache},
    {"lists.mustache", lists_mustache, sizeof lists_mustache},
    {"messages.mustache", messages_mustache, sizeof messages_mustache},
    {"moderation.mustache", moderation_mustache, sizeof moderation_mustache},
    {"moving.mustache", moving_mustache, sizeof moving_mustache},
    {"newcomer.mustache", newcomer_mustache, sizeof newcomer_mustache},
    {"notifications.mustache", notifications_mustache, sizeof notifications_mustache},
    {"password.mustache", password_mustache, sizeof password_mustache},
    {"person.mustache", person_mustache, sizeof person_mustache},
    {"personlists.mustache", personlists_mustache, sizeof personlists_mustache},
    {"postform.mustache", postform_mustache, sizeof postform_mustache},
    {"preferences.mustache", preferences_mustache, sizeof preferences_mustache},
    {"federation.mustache", federation_mustache, sizeof federation_mustache},
    {"queues.mustache", queues_mustache, sizeof queues_mustache},
    {"relation.mustache", relation_mustache, sizeof relation_mustache},
    {"relays.mustache", relays_mustache, sizeof relays_mustache},
    {"scheduled.mustache", scheduled_mustache, sizeof scheduled_mustache},
    {"search.mustache", search_mustache, sizeof search_mustache},
    {"settings.mustache", settings_mustache, sizeof settings_mustache},
    {"site.mustache", site_mustache, sizeof site_mustache},
    {"someone.mustache", someone_mustache, sizeof someone_mustache},
    {"spaces.mustache", spaces_mustache, sizeof spaces_mustache},
    {"storage.mustache", storage_mustache, sizeof storage_mustache},
    {"suggestions.mustache", suggestions_mustache, sizeof suggestions_mustache},
    {"thread.mustache", thread_mustache, sizeof thread_mustache},
    {"timeline.mustache", timeline_mustache, sizeof timeline_mustache},
    {"topicitem.mustache", topicitem_mustache, sizeof topicitem_mustache},
    {"topicrights.mustache", topicrights_mustache, sizeof topicrights_mustache},
    {"openapi.json", openapi_json, sizeof openapi_json},
    {"texts.js", texts_js, sizeof texts_js},
    {"times.js", times_js, sizeof times_js},
    {"menus.js", menus_js, sizeof menus_js},
    {"lost.js", lost_js, sizeof lost_js},
    {"renew.js", renew_js, sizeof renew_js},
    {"live.js", live_js, sizeof live_js},
    {"pictures.js", pictures_js, sizeof pictures_js},
    {"drafts.js", drafts_js, sizeof drafts_js},
    {"compose.js", compose_js, sizeof compose_js},
    {"elsewhere.js", elsewhere_js, sizeof elsewhere_js},
    {"names.js", names_js, sizeof names_js},
    {"retries.js", retries_js, sizeof retries_js},
    {"previews.js", previews_js, sizeof previews_js},
    {"send.js", send_js, sizeof send_js},
    {"marks.js", marks_js, sizeof marks_js},
    {"gallery.js", gallery_js, sizeof gallery_js},
    {"keys.js", keys_js, sizeof keys_js},
    {"cluster.js", cluster_js, sizeof cluster_js},
    {"copy.js", copy_js, sizeof copy_js},
    {"once.js", once_js, sizeof once_js},
    {"worker.js", worker_js, sizeof worker_js},
    {"starling-192.png", starling_192_png, sizeof starling_192_png},
    {"offline.mustache", offline_mustache, sizeof offline_mustache},
    {"common-passwords.txt", common_passwords_txt, sizeof common_passwords_txt},
    {"bread.jpg", bread_jpg, sizeof bread_jpg},
    {"cat.jpg", cat_jpg, sizeof cat_jpg},
    {"harbour.jpg", harbour_jpg, sizeof harbour_jpg},
    {"moon.jpg", moon_jpg, sizeof moon_jpg},
    {"starlings.jpg", starlings_jpg, sizeof starlings_jpg},
    {"sample-people.json", sample_people_json, sizeof sample_people_json},
    {"sample-posts.json", sample_posts_json, sizeof sample_posts_json},
};

const struct web_resource *web_resource(const char *name) {
    for (size_t i = 0; i < sizeof resources / sizeof *resources; i++)
        if (strcmp(resources[i].name, name) == 0) return &resources[i];
    return NULL;
}

const struct web_resource *web_resource_at(size_t place) {
    return place < sizeof resources / sizeof *resources ? &resources[place] : NULL;
}
