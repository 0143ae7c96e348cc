# The service with its store in PostgreSQL. docs/operate/deploy.md says how to create .env.
name: pylota-webhooks

services:
  webhooks:
    build:
      context: .
      dockerfile: ops/Containerfile
    # For e-mail alerts, set PM_SMTP_URL there, in single quotes: Compose expands a $ in a password otherwise.
    env_file: .env
    # These win over .env.
    environment:
      PM_ENV: production
      PM_HOST: 0.0.0.0
      PM_PORT: "8000"
      PM_STORE: "postgres://pylota:${POSTGRES_PASSWORD:?set it in .env, as docs/operate/deploy.md says}@postgres:5432/pylota"
      PM_ALLOWED_TARGETS: ""
    ports:
      - "127.0.0.1:${PM_PORT:-8000}:8000"
    # The service waits for PostgreSQL by itself. This makes it stop first, and lets `run` find the database.
    depends_on:
      postgres:
        condition: service_healthy
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    stop_grace_period: 40s
    restart: unless-stopped

  postgres:
    image: docker.io/library/postgres:18
    # Most of the write-ahead log is images of whole pages, which this halves.
    command: [postgres, -c, wal_compression=zstd]
    environment:
      POSTGRES_USER: pylota
      POSTGRES_DB: pylota
      POSTGRES_PASSWORD: "${POSTGRES_PASSWORD:?set it in .env, as docs/operate/deploy.md says}"
    volumes:
      # From 18 on the image keeps its data here. Earlier ones use /var/lib/postgresql/data.
      - postgres:/var/lib/postgresql
    healthcheck:
      # Over TCP: while the image creates the database, a temporary server listens on the Unix socket.
      test: [CMD, pg_isready, --host, 127.0.0.1, --username, pylota]
      interval: 5s
      start_period: 60s
    shm_size: 256mb
    restart: unless-stopped

volumes:
  postgres:
