# Access to PostgreSQL. Stores and relays have none, and so do not link libpq.
pg_needs = [common_io, libpq]
schema_hashes = custom_target('schema_hashes', output: 'schema_hashes.h',
  depfile: 'schema_hashes.d',
  command: [find_program('schema_hashes.py'), meson.project_source_root(), '@OUTPUT@', '@DEPFILE@'])
common_pg = declare_dependency(dependencies: pg_needs, link_with: static_library('tribpg',
  'connect.c', 'db.c', 'db_pipeline.c', 'schema_check.c', 'sqltext.c', schema_hashes,
  sql_header.process('connect.sql', 'db.sql', preserve_path_from: meson.project_source_root()),
  dependencies: pg_needs))
