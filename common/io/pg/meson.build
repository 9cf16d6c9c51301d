# Access to PostgreSQL. Stores and relays have none, and so do not link libpq.
pg_needs = [common_io, libpq]
common_pg = declare_dependency(dependencies: pg_needs, link_with: static_library('tribpg',
  'connect.c', 'db.c', 'sqltext.c',
  sql_header.process('db.sql', preserve_path_from: meson.project_source_root()),
  dependencies: pg_needs))
