services:
  web:
    ports: ["${WEB_PORT:-}80"]
  api:
    ports: ["${API_PORT:-}80"]
