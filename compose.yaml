# The sample chain in a container: `docker compose up`. docs/guides/start/container.md is the guide.
services:
  sample:
    build:
      context: .
      dockerfile: deploy/trial/container/Containerfile
    image: tributary-sample
    init: true
    stop_grace_period: 1m
    shm_size: 256m
    environment:
      LANG: ${TRIB_LANG:-C.UTF-8}
    ports:
      # Keep 127.0.0.1: the sample has no TLS, and its inbox shows every sign-in code.
      - 127.0.0.1:17400-17459:17400-17459
    volumes:
      - sample:/var/lib/tributary

volumes:
  sample:
