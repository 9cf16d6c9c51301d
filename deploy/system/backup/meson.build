# trib-backup, with its units for HQ's machine, and those for the machine that runs Barman.
install_data('trib-backup', install_dir: get_option('bindir'), install_mode: 'rwxr-xr-x')
module_dir = get_option('datadir') / 'tributary/trib_backup'
foreach name : ['barman', 'books', 'copies', 'recent', 'restore', 'result', 'save',
    'services', 'system', 'target', 'trial']
  install_data('trib_backup' / name + '.py', install_dir: module_dir)
endforeach
install_data('trib_backup/askpass', 'trib_backup/sign-repository', install_dir: module_dir, install_mode: 'rwxr-xr-x')
unit_dir = get_option('prefix') / 'lib/systemd/system'
foreach name : ['trib-backup', 'trib-backup-guard', 'trib-barman', 'trib-barman-tend']
  configure_file(input: name + '.service.in', output: name + '.service', configuration: units, install_dir: unit_dir)
endforeach
install_data('trib-backup.timer', 'trib-barman-tend.timer', install_dir: unit_dir)
