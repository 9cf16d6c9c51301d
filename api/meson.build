# The contracts as JSON. README.md describes their sources.
merge_contract = find_program('contracts.py')
contracts = {}
foreach name, file : {'hq': 'hq.json', 'till': 'openapi.json'}
  contracts += {name: custom_target(output: file, depfile: file + '.d',
    command: [merge_contract, name, '@OUTPUT@', '@DEPFILE@'],
    install: true, install_dir: get_option('datadir') / 'doc/tributary/api')}
endforeach

# Turns HQ's contract into a daemon's table of routes.
make_routes = [find_program('routes.py'), contracts['hq']]
routes_inputs = files('../common/sql_header.py')
