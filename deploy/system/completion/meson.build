# bash-completion looks for a file with the command's name, so we link all names to one file.
bash_dir = get_option('datadir') / 'bash-completion/completions'
install_data('tributary.bash', rename: 'tribctl', install_dir: bash_dir)
foreach name : ['trib-hq', 'trib-crm', 'trib-relay', 'trib-store']
  install_symlink(name, pointing_to: 'tribctl', install_dir: bash_dir)
endforeach

# Debian's zsh looks for the completions of Debian's packages in another folder.
install_data('_tribctl', install_dir: get_option('datadir') / 'zsh' /
  (get_option('prefix') == '/usr' ? 'vendor-completions' : 'site-functions'))
