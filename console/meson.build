# The arguments that follow are the pages. docs/internals/project/bundles.md explains the design.
bundle = [find_program('bundle.py'), find_program('esbuild', native: true), words[1], '@DEPFILE@',
  '@OUTDIR@']
console_pages = custom_target('console', input: 'index.html', output: ['index.html', 'assets'],
  depfile: 'pages.d', command: [bundle, '@INPUT@'], install: true, install_dir: console_dir)
configure_file(input: 'version.in', output: 'version', install_dir: console_dir,
  configuration: {'VERSION': meson.project_version()})
foreach folder : ['bills', 'crm', 'vouchers']
  install_subdir('../deploy/examples' / folder, install_dir: console_dir / 'examples')
endforeach
meson.add_install_script('install', meson.project_source_root(), meson.project_build_root(),
  console_dir)
