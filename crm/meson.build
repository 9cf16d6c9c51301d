crm_sources = files(
  'io/api/api.c',
  'io/api/doctor.c',
  'io/api/status.c',
  'io/clock.c',
  'io/hq_client.c',
  'io/instance.c',
  'main.c',
  'run.c',
)

crm_sql = sql_header.process(
  'io/api/status.sql',
  'io/instance.sql',
  preserve_path_from: meson.project_source_root())

trib_crm = executable('trib-crm', crm_sources, crm_sql, schema_known,
  dependencies: [common_client, common_pg], install: true)
