# The parts of the benchmarks that must be quick themselves; tests/bench/run uses them.
executable('bench-load', 'load.c', 'http_answer.c', include_directories: root_inc)
executable('bench-start', 'start.c', 'http_answer.c', include_directories: root_inc)
executable('bench-loop', 'loop.c', dependencies: sqlite, include_directories: root_inc)
executable('bench-last-row', 'last_row.c', dependencies: sqlite)
executable('bench-journals', 'journals.c', dependencies: [hq_core, common_io])
executable('bench-feed', 'feed.c', 'journals_file.c', dependencies: common_io)
executable('bench-single', 'single.c', 'journals_file.c', hq_book_statements, hq_sql,
  dependencies: [hq_core, common_io, libpq])
executable('bench-rules', 'rules.c', dependencies: common_io)
executable('bench-copy', 'copy.c', dependencies: libpq)
# The program that it is loaded into has SQLite.
shared_module('bench-record', 'record.c', name_prefix: '', include_directories: root_inc,
  dependencies: sqlite.partial_dependency(compile_args: true, includes: true))
