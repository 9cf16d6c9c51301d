# Outgoing calls. Stores and relays make none, and so do not link libcurl.
client_needs = [common_io, curl]
common_client = declare_dependency(dependencies: client_needs, link_with: static_library('tribclient',
  'http_client.c', 'public_address.c', dependencies: client_needs))
