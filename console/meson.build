install_data('index.html', 'icon.svg', 'styles.css', install_dir: console_dir)
install_subdir('src', install_dir: console_dir)
foreach folder : ['bills', 'crm', 'vouchers']
  install_subdir('../deploy/examples' / folder, install_dir: console_dir / 'examples')
endforeach
meson.add_install_script('install', meson.project_source_root(), meson.project_build_root(),
  console_dir)
