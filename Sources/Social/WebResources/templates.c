// The templates of the pages.
#include "tables.h"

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
static const unsigned char decision_mustache[] = {
#embed "Templates/decision.mustache"
};
static const unsigned char decisions_mustache[] = {
#embed "Templates/decisions.mustache"
};
static const unsigned char security_mustache[] = {
#embed "Templates/security.mustache"
};
static const unsigned char passkey_mustache[] = {
#embed "Templates/passkey.mustache"
};
static const unsigned char authenticator_mustache[] = {
#embed "Templates/authenticator.mustache"
};
static const unsigned char recoverycodes_mustache[] = {
#embed "Templates/recoverycodes.mustache"
};
static const unsigned char adminfactors_mustache[] = {
#embed "Templates/adminfactors.mustache"
};
static const unsigned char devices_mustache[] = {
#embed "Templates/devices.mustache"
};
static const unsigned char adminannouncements_mustache[] = {
#embed "Templates/adminannouncements.mustache"
};
static const unsigned char announcement_mustache[] = {
#embed "Templates/announcement.mustache"
};
static const unsigned char announcements_mustache[] = {
#embed "Templates/announcements.mustache"
};
static const unsigned char appearance_mustache[] = {
#embed "Templates/appearance.mustache"
};
static const unsigned char guide_mustache[] = {
#embed "Templates/guide.mustache"
};
static const unsigned char oldposts_mustache[] = {
#embed "Templates/oldposts.mustache"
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
static const unsigned char event_mustache[] = {
#embed "Templates/event.mustache"
};
static const unsigned char eventform_mustache[] = {
#embed "Templates/eventform.mustache"
};
static const unsigned char history_mustache[] = {
#embed "Templates/history.mustache"
};
static const unsigned char import_mustache[] = {
#embed "Templates/import.mustache"
};
static const unsigned char importprogress_mustache[] = {
#embed "Templates/importprogress.mustache"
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
static const unsigned char admingroups_mustache[] = {
#embed "Templates/admingroups.mustache"
};
static const unsigned char group_mustache[] = {
#embed "Templates/group.mustache"
};
static const unsigned char groupadding_mustache[] = {
#embed "Templates/groupadding.mustache"
};
static const unsigned char groupfields_mustache[] = {
#embed "Templates/groupfields.mustache"
};
static const unsigned char grouphead_mustache[] = {
#embed "Templates/grouphead.mustache"
};
static const unsigned char groupmembers_mustache[] = {
#embed "Templates/groupmembers.mustache"
};
static const unsigned char grouppager_mustache[] = {
#embed "Templates/grouppager.mustache"
};
static const unsigned char groups_mustache[] = {
#embed "Templates/groups.mustache"
};
static const unsigned char groupsearch_mustache[] = {
#embed "Templates/groupsearch.mustache"
};
static const unsigned char groupsettings_mustache[] = {
#embed "Templates/groupsettings.mustache"
};
static const unsigned char newgroup_mustache[] = {
#embed "Templates/newgroup.mustache"
};
static const unsigned char postlist_mustache[] = {
#embed "Templates/postlist.mustache"
};
static const unsigned char listfields_mustache[] = {
#embed "Templates/listfields.mustache"
};
static const unsigned char lists_mustache[] = {
#embed "Templates/lists.mustache"
};
static const unsigned char mailbox_mustache[] = {
#embed "Templates/mailbox.mustache"
};
static const unsigned char mailserver_mustache[] = {
#embed "Templates/mailserver.mustache"
};
static const unsigned char measures_mustache[] = {
#embed "Templates/measures.mustache"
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
static const unsigned char explore_mustache[] = {
#embed "Templates/explore.mustache"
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
static const unsigned char access_mustache[] = {
#embed "Templates/access.mustache"
};
static const unsigned char relays_mustache[] = {
#embed "Templates/relays.mustache"
};
static const unsigned char spam_mustache[] = {
#embed "Templates/spam.mustache"
};
static const unsigned char spamhead_mustache[] = {
#embed "Templates/spamhead.mustache"
};
static const unsigned char spamrules_mustache[] = {
#embed "Templates/spamrules.mustache"
};
static const unsigned char blocklists_mustache[] = {
#embed "Templates/blocklists.mustache"
};
static const unsigned char scheduled_mustache[] = {
#embed "Templates/scheduled.mustache"
};
static const unsigned char search_mustache[] = {
#embed "Templates/search.mustache"
};
static const unsigned char searchfield_mustache[] = {
#embed "Templates/searchfield.mustache"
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
static const unsigned char readers_mustache[] = {
#embed "Templates/readers.mustache"
};
static const unsigned char topicitem_mustache[] = {
#embed "Templates/topicitem.mustache"
};
static const unsigned char topicrights_mustache[] = {
#embed "Templates/topicrights.mustache"
};
static const unsigned char offline_mustache[] = {
#embed "Templates/offline.mustache"
};

const struct web_resource web_templates[] = {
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
    {"decision.mustache", decision_mustache, sizeof decision_mustache},
    {"decisions.mustache", decisions_mustache, sizeof decisions_mustache},
    {"security.mustache", security_mustache, sizeof security_mustache},
    {"passkey.mustache", passkey_mustache, sizeof passkey_mustache},
    {"authenticator.mustache", authenticator_mustache, sizeof authenticator_mustache},
    {"recoverycodes.mustache", recoverycodes_mustache, sizeof recoverycodes_mustache},
    {"adminfactors.mustache", adminfactors_mustache, sizeof adminfactors_mustache},
    {"devices.mustache", devices_mustache, sizeof devices_mustache},
    {"adminannouncements.mustache", adminannouncements_mustache, sizeof adminannouncements_mustache},
    {"announcement.mustache", announcement_mustache, sizeof announcement_mustache},
    {"announcements.mustache", announcements_mustache, sizeof announcements_mustache},
    {"appearance.mustache", appearance_mustache, sizeof appearance_mustache},
    {"guide.mustache", guide_mustache, sizeof guide_mustache},
    {"oldposts.mustache", oldposts_mustache, sizeof oldposts_mustache},
    {"emoji.mustache", emoji_mustache, sizeof emoji_mustache},
    {"error.mustache", error_mustache, sizeof error_mustache},
    {"embed.mustache", embed_mustache, sizeof embed_mustache},
    {"embedding.mustache", embedding_mustache, sizeof embedding_mustache},
    {"filter.mustache", filter_mustache, sizeof filter_mustache},
    {"filters.mustache", filters_mustache, sizeof filters_mustache},
    {"follows.mustache", follows_mustache, sizeof follows_mustache},
    {"form.mustache", form_mustache, sizeof form_mustache},
    {"hidden.mustache", hidden_mustache, sizeof hidden_mustache},
    {"event.mustache", event_mustache, sizeof event_mustache},
    {"eventform.mustache", eventform_mustache, sizeof eventform_mustache},
    {"history.mustache", history_mustache, sizeof history_mustache},
    {"import.mustache", import_mustache, sizeof import_mustache},
    {"importprogress.mustache", importprogress_mustache, sizeof importprogress_mustache},
    {"importstate.mustache", importstate_mustache, sizeof importstate_mustache},
    {"invitations.mustache", invitations_mustache, sizeof invitations_mustache},
    {"layout.mustache", layout_mustache, sizeof layout_mustache},
    {"list.mustache", list_mustache, sizeof list_mustache},
    {"admingroups.mustache", admingroups_mustache, sizeof admingroups_mustache},
    {"group.mustache", group_mustache, sizeof group_mustache},
    {"groupadding.mustache", groupadding_mustache, sizeof groupadding_mustache},
    {"groupfields.mustache", groupfields_mustache, sizeof groupfields_mustache},
    {"grouphead.mustache", grouphead_mustache, sizeof grouphead_mustache},
    {"groupmembers.mustache", groupmembers_mustache, sizeof groupmembers_mustache},
    {"grouppager.mustache", grouppager_mustache, sizeof grouppager_mustache},
    {"groups.mustache", groups_mustache, sizeof groups_mustache},
    {"groupsearch.mustache", groupsearch_mustache, sizeof groupsearch_mustache},
    {"groupsettings.mustache", groupsettings_mustache, sizeof groupsettings_mustache},
    {"newgroup.mustache", newgroup_mustache, sizeof newgroup_mustache},
    {"postlist.mustache", postlist_mustache, sizeof postlist_mustache},
    {"listfields.mustache", listfields_mustache, sizeof listfields_mustache},
    {"lists.mustache", lists_mustache, sizeof lists_mustache},
    {"mailbox.mustache", mailbox_mustache, sizeof mailbox_mustache},
    {"mailserver.mustache", mailserver_mustache, sizeof mailserver_mustache},
    {"measures.mustache", measures_mustache, sizeof measures_mustache},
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
    {"explore.mustache", explore_mustache, sizeof explore_mustache},
    {"federation.mustache", federation_mustache, sizeof federation_mustache},
    {"queues.mustache", queues_mustache, sizeof queues_mustache},
    {"relation.mustache", relation_mustache, sizeof relation_mustache},
    {"access.mustache", access_mustache, sizeof access_mustache},
    {"relays.mustache", relays_mustache, sizeof relays_mustache},
    {"spam.mustache", spam_mustache, sizeof spam_mustache},
    {"spamhead.mustache", spamhead_mustache, sizeof spamhead_mustache},
    {"spamrules.mustache", spamrules_mustache, sizeof spamrules_mustache},
    {"blocklists.mustache", blocklists_mustache, sizeof blocklists_mustache},
    {"scheduled.mustache", scheduled_mustache, sizeof scheduled_mustache},
    {"search.mustache", search_mustache, sizeof search_mustache},
    {"searchfield.mustache", searchfield_mustache, sizeof searchfield_mustache},
    {"settings.mustache", settings_mustache, sizeof settings_mustache},
    {"site.mustache", site_mustache, sizeof site_mustache},
    {"someone.mustache", someone_mustache, sizeof someone_mustache},
    {"spaces.mustache", spaces_mustache, sizeof spaces_mustache},
    {"storage.mustache", storage_mustache, sizeof storage_mustache},
    {"suggestions.mustache", suggestions_mustache, sizeof suggestions_mustache},
    {"thread.mustache", thread_mustache, sizeof thread_mustache},
    {"timeline.mustache", timeline_mustache, sizeof timeline_mustache},
    {"readers.mustache", readers_mustache, sizeof readers_mustache},
    {"topicitem.mustache", topicitem_mustache, sizeof topicitem_mustache},
    {"topicrights.mustache", topicrights_mustache, sizeof topicrights_mustache},
    {"offline.mustache", offline_mustache, sizeof offline_mustache},
};
const size_t web_template_count = sizeof web_templates / sizeof *web_templates;
