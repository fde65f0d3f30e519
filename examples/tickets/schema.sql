CREATE TABLE tickets (id serial PRIMARY KEY, buyer text);
INSERT INTO tickets (id) SELECT generate_series(1, 1000);
