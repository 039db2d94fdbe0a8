# A site with one server or three. See administration/compose-and-kubernetes.md in the manual.
#   echo "STARLING_CLUSTER_SECRET=$(openssl rand -hex 32)" > .env
#   echo COMPOSE_PROFILES=three >> .env        for three servers, now or later
#   docker compose up -d --wait
# Do not run this over servers of 0.3.0: see "Leave 0.3.0 safely" in administration/upgrade.md.
name: starling

x-server: &server
  image: ${STARLING_IMAGE:-localhost/starling}
  restart: unless-stopped
  # A stopping server waits up to 60 s for uploads and downloads.
  stop_grace_period: 90s
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  command: [starling, serve, --data, /var/lib/starling/data, --open]
  healthcheck:
    # With CMD, Podman 4.3 splits the script at its spaces, and the check always succeeds.
    test:
      - CMD-SHELL
      - >-
        bash -c "exec 3<>/dev/tcp/127.0.0.1/7480
        && printf 'GET /readyz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3
        && grep -q '^HTTP/1.1 200' <&3"
    interval: 5s
    timeout: 3s
    start_period: 5m

x-settings: &settings
  STARLING_CLUSTER_SERVERS: starling-a${COMPOSE_PROFILES:+,starling-b,starling-c}
  STARLING_CLUSTER_SECRET: ${STARLING_CLUSTER_SECRET:?make one with openssl rand -hex 32, and write it into .env}
  STARLING_FORMER_CLUSTER_SECRET: ${STARLING_FORMER_CLUSTER_SECRET:-}
  STARLING_PUBLIC_ADDRESS: ${STARLING_PUBLIC_ADDRESS:-}
  STARLING_TRUSTED_PROXIES: ${STARLING_TRUSTED_PROXIES:-}
  STARLING_BACKUPS: /var/backups/starling
  # Commands in the container find the cluster by these files, which the server writes.
  STARLING_CLIENT_FILE: /var/lib/starling/data/client.json
  STARLING_OPERATOR_FILE: /var/lib/starling/data/plan.json
  # The announced ports are those of the host. In a container, the pages are always at this one.
  STARLING_WEB: http://localhost:7480

# Only this machine reaches the ports, because they have no TLS. Put a proxy before them.
services:
  starling-a:
    <<: *server
    environment: {<<: *settings, STARLING_NAME: starling-a, STARLING_ANNOUNCE_HTTP: "localhost:7480"}
    ports: ["127.0.0.1:7480:7480"]
    volumes:
      - {type: volume, source: a, target: /var/lib/starling}
      - {type: volume, source: backups, target: /var/backups/starling}
  starling-b:
    <<: *server
    profiles: [three]
    environment: {<<: *settings, STARLING_NAME: starling-b, STARLING_ANNOUNCE_HTTP: "localhost:7481"}
    ports: ["127.0.0.1:7481:7480"]
    volumes:
      - {type: volume, source: b, target: /var/lib/starling}
      - {type: volume, source: backups, target: /var/backups/starling}
  starling-c:
    <<: *server
    profiles: [three]
    environment: {<<: *settings, STARLING_NAME: starling-c, STARLING_ANNOUNCE_HTTP: "localhost:7482"}
    ports: ["127.0.0.1:7482:7480"]
    volumes:
      - {type: volume, source: c, target: /var/lib/starling}
      - {type: volume, source: backups, target: /var/backups/starling}

# Keep these names: with others, an existing site would start on empty volumes.
# The mounts need the long syntax, because Docker Compose reads "a:/var/lib/starling" as a path on a Windows drive.
volumes:
  a:
  b:
  c:
  # All servers share it, so each can restore the backups that another has made.
  backups:
