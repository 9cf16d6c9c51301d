# Calls of the APIs that api/hq/ describes: those of HQ and of trib-crm.
common_call = declare_dependency(dependencies: common_pg, link_with: static_library('tribcall',
  'call.c', 'call_statement.c', 'validator.c', dependencies: common_pg))
