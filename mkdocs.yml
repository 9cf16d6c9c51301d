# The documentation as a web site: deploy/site. docs/internals/project/site.md has the design.
site_name: Tributary 百川归海
site_dir: build/site
use_directory_urls: false
hooks:
  - deploy/site_hooks.py
theme:
  name: material
  font: false  # the theme's own fonts would come from Google
  palette:
    primary: teal
  features:
    - navigation.tabs
    - navigation.top
plugins:
  - search:
      lang: en
      separator: '[\s\u200b\-,:;!=\[\]()"`|，。、；：！？（）“”《》›]+'
markdown_extensions:
  - pymdownx.superfences
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}  # the anchors that GitHub makes
