# The parts of the benchmarks that must be quick themselves; tests/bench/run uses them.
executable('bench-load', 'programs/load.c', 'programs/http_answer.c', include_directories: root_inc)
executable('bench-start', 'programs/start.c', 'programs/http_answer.c', include_directories: root_inc)
executable('bench-loop', 'programs/loop.c', dependencies: sqlite, include_directories: root_inc)
executable('bench-last-row', 'programs/last_row.c', dependencies: sqlite)
executable('bench-journals', 'programs/journals.c', 'programs/journals_grants.c', 'programs/nodes.c',
  hq_book_statements, hq_sql, dependencies: [hq_core, common_io, common_pg])
executable('bench-scale', 'programs/scale.c', 'programs/scale_relays.c', 'programs/scale_stores.c', 'programs/nodes.c',
  dependencies: [hq_core, common_io])
executable('bench-feed', 'programs/feed.c', 'programs/journals_file.c', dependencies: common_io)
executable('bench-single', 'programs/single.c', 'programs/journals_file.c', hq_book_statements, hq_sql,
  dependencies: [hq_core, common_pg])
executable('bench-rules', 'programs/rules.c', dependencies: common_io)
executable('bench-copy', 'programs/copy.c', dependencies: libpq)
executable('bench-availability', 'programs/availability.c', dependencies: sim)
# The program that it is loaded into has SQLite.
shared_module('bench-record', 'programs/record.c', name_prefix: '', include_directories: root_inc,
  dependencies: sqlite.partial_dependency(compile_args: true, includes: true))
