# trib-hq and trib-crm with the calls of calls.json besides their own. Only the table of routes is compiled anew.
extra_calls = []
foreach daemon : [
  ['hq', trib_hq, hq_sources, hq_routes, hq_dependencies, []],
  ['crm', trib_crm, crm_sources, crm_routes, crm_dependencies, crm_core_lib],
]
  table = custom_target(daemon[0] + '_extra_routes', output: daemon[0] + '_routes.c',
    command: [find_program('make_routes.py'), contracts['hq'], daemon[0], '@OUTPUT@'],
    input: [daemon[3], 'calls.json', daemon[0] + '.sql'])
  extra_calls += executable('trib-' + daemon[0], table, objects: daemon[1].extract_objects(daemon[2]),
    dependencies: daemon[4], link_with: daemon[5])
endforeach
alias_target('extra_calls', extra_calls)
