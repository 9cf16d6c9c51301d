custom_target('man_tribctl_zh', input: 'tribctl.1.in', output: 'tribctl.1', capture: true,
  command: page + [tribctl, 'zh'], install: true, install_dir: mandir / 'zh_CN/man1')
