project('tributary', 'c',
  version: '1.0.0',
  license: 'Apache-2.0',
  meson_version: '>= 1.0',
  default_options: [
    # This is C23. meson knows the name gnu23 only since 1.4.
    'c_std=gnu2x', 'warning_level=3', 'werror=true', 'b_ndebug=false',
    'buildtype=debugoptimized',
  ])

cc = meson.get_compiler('c')
add_project_arguments(cc.get_supported_arguments(
  '-Wconversion', '-Wsign-conversion', '-Wshadow', '-Wundef', '-Wstrict-prototypes',
  '-Wmissing-prototypes', '-Wvla', '-Wswitch-enum', '-Wimplicit-fallthrough', '-Wformat=2',
  '-fno-strict-aliasing', '-fstack-protector-strong'), language: 'c')
add_project_arguments('-D_GNU_SOURCE', '-DTRIB_VERSION="@0@"'.format(meson.project_version()),
  language: 'c')
if get_option('fault_points')
  add_project_arguments('-DTRIB_FAULT_POINTS', language: 'c')
endif

if get_option('libfuzzer')
  add_project_arguments('-fsanitize=fuzzer-no-link', language: 'c')
endif

sodium = dependency('libsodium')
protobuf_c = dependency('libprotobuf-c').as_system()
zmq = dependency('libzmq')
sqlite = dependency('sqlite3')
libpq = dependency('libpq')
microhttpd = dependency('libmicrohttpd')
gnutls = dependency('gnutls')
jansson = dependency('jansson')
inih = dependency('inih')
curl = dependency('libcurl')
ev = cc.find_library('ev', has_headers: 'ev.h')

root_inc = include_directories('.')
console_dir = get_option('datadir') / 'tributary' / 'console'
console_args = '-DTRIB_CONSOLE_DIR="@0@"'.format(get_option('prefix') / console_dir)

# Messages name guides and runbooks by their paths, and the console shows them. These are not below /usr/share/doc,
# which a minimal system omits.
docs_dir = get_option('datadir') / 'tributary' / 'docs'
configure_file(output: 'installed_docs.h',
  configuration: {'DOCS': '"@0@/"'.format(get_option('prefix') / docs_dir)})
install_subdir('docs/guides', install_dir: docs_dir)
install_subdir('docs/pictures', install_dir: docs_dir)
install_subdir('docs/runbooks', install_dir: docs_dir)
install_data('docs/glossary.md', install_dir: docs_dir)

# Turns DIR/NAME.sql into the header "DIR/NAME.sql.h". sql_header.py describes the format.
sql_header = generator(find_program('common/sql_header.py'), output: '@PLAINNAME@.h',
  depfile: '@PLAINNAME@.d', arguments: ['@INPUT@', '@OUTPUT@', '@DEPFILE@'])

subdir('api')
subdir('proto')
subdir('common/core')
foreach folder : ['common/io', 'store-agent', 'relay', 'hq', 'crm', 'ctl', 'console', 'counter',
  'deploy']
  subdir(folder)
endforeach
# What the demo and a trial chain run.
alias_target('programs', trib_store, trib_relay, trib_hq, trib_crm, tribctl, trib_proxy, trib_replay,
  postgres_clock, console_pages, counter_pages)
if get_option('tests')
  subdir('tests')
endif
