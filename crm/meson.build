crm_core_lib = static_library('tribcrmcore', 'core/fit.c',
  dependencies: [common_core, dependency('nlopt'), cc.find_library('m')])

crm_providers = files(
  'io/providers/aliyun.c',
  'io/providers/mail.c',
  'io/providers/provider.c',
  'io/providers/tencent.c',
  'io/providers/wechat.c',
)

crm_sources = crm_providers + files(
  'io/api/api.c',
  'io/api/campaigns.c',
  'io/api/doctor.c',
  'io/api/follow_ups.c',
  'io/api/messages.c',
  'io/api/segments.c',
  'io/api/statistics.c',
  'io/api/integrations.c',
  'io/api/status.c',
  'io/campaigns/campaigner.c',
  'io/clock.c',
  'io/events/revoked.c',
  'io/events/webhooks.c',
  'io/hq_client.c',
  'io/instance.c',
  'io/messages/channels.c',
  'io/messages/contact_key.c',
  'io/messages/public_listener.c',
  'io/messages/recipient.c',
  'io/messages/send_records.c',
  'io/messages/sender.c',
  'io/messages/smtp.c',
  'io/messages/template.c',
  'io/note_key.c',
  'io/online/day_closer.c',
  'io/online/till_client.c',
  'io/statistics/follower.c',
  'main.c',
  'run.c',
)

crm_sql = sql_header.process(
  'io/api/campaigns.sql',
  'io/api/follow_ups.sql',
  'io/api/messages.sql',
  'io/api/segments.sql',
  'io/api/statistics.sql',
  'io/api/integrations.sql',
  'io/api/status.sql',
  'io/campaigns/campaigner.sql',
  'io/events/webhooks.sql',
  'io/instance.sql',
  'io/messages/sender.sql',
  'io/statistics/follower.sql',
  preserve_path_from: meson.project_source_root())

trib_crm = executable('trib-crm', crm_sources, crm_sql, schema_known,
  dependencies: [common_client, common_pg], link_with: crm_core_lib, install: true)
