# Manual pages and example configurations, made from what the programs print. A build with a
# sanitizer has none, since a build should not run such programs.
python = import('python').find_installation()
page = [python, files('page.py'), '@INPUT@', meson.project_version()]
mandir = get_option('prefix') / get_option('mandir')

foreach name, program : {'hq': trib_hq, 'crm': trib_crm, 'relay': trib_relay, 'store': trib_store}
  custom_target('man_' + name, input: 'trib-@0@.8.in'.format(name),
    output: 'trib-@0@.8'.format(name), capture: true, command: page + [program],
    depend_files: files('daemon.in'), install: true, install_dir: mandir / 'man8')
  custom_target('example_' + name, output: name + '.conf', capture: true,
    command: [program, 'config', 'sample'], install: true,
    install_dir: get_option('datadir') / 'doc/tributary/examples')
endforeach
custom_target('man_upgrade', input: 'trib-upgrade.8.in', output: 'trib-upgrade.8', capture: true,
  command: page + [trib_upgrade], install: true, install_dir: mandir / 'man8')
custom_target('man_alerts', input: 'trib-alerts.8.in', output: 'trib-alerts.8', capture: true,
  command: page + [trib_alerts], install: true, install_dir: mandir / 'man8')
custom_target('man_hosted', input: 'trib-hosted.8.in', output: 'trib-hosted.8', capture: true,
  command: page + [trib_hosted], install: true, install_dir: mandir / 'man8')
custom_target('man_tribctl', input: 'tribctl.1.in', output: 'tribctl.1', capture: true,
  command: page + [tribctl], install: true, install_dir: mandir / 'man1')
install_man('trib-backup.8')
subdir('zh_CN')
