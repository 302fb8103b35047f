-- The highest fencing token with which each shard has written.
CREATE TABLE fence (shard VARCHAR PRIMARY KEY, token BIGINT NOT NULL);

-- One row for each task that has started.
CREATE TABLE tasks (
  id VARCHAR PRIMARY KEY,
  start_order BIGINT GENERATED ALWAYS AS IDENTITY,
  shard VARCHAR NOT NULL,
  payload VARCHAR NOT NULL,
  host VARCHAR NOT NULL,
  build BIGINT NOT NULL
);

CREATE TABLE charges (
  id BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  task VARCHAR NOT NULL REFERENCES tasks,
  cents BIGINT NOT NULL,
  currency VARCHAR NOT NULL
);
