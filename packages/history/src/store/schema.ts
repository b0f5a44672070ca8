// core: pure

/**
 * An event that came more than a day late, as from a server that was away. All others are near
 * their time in the order of `seq`, so that a question about a time need not read everything.
 */
export const isLate = "time < seq / 1000.0 - 86400";

/** A program puts a file with another number aside. So it stays while the tables only grow, as in `growth.ts`. */
export const schemaVersion = 1;

/**
 * The tables with which a file begins.
 *
 * Ten million events have to fit in 2 GB, so `word` holds each repeated text once.
 *
 * `start.upTo` says up to which number all events of a start are known; null for older starts of an
 * emitter. A node's row stands next to the other rows of its minute, at the end of its table, and
 * the minutes of the cluster lead to it.
 */
export const schema = `
  create table word (id integer primary key, text text not null unique);
  create table start (id integer primary key, emitter integer not null, start integer not null, upTo integer, usedAt integer,
    unique (emitter, start));
  create index knownStart on start (emitter, start) where upTo is not null;
  create table event (seq integer primary key, start integer not null, number integer not null, time real not null,
    name integer not null, node integer, epoch integer, data text not null, unique (start, number));
  create index eventOfNode on event (node) where node is not null;
  create index eventOfName on event (name);
  create index lateEvent on event (seq) where ${isLate};
  create table clusterMinute (minute integer primary key, score real, nodes real, nodesTakingWork real, nodesUnknown real,
    gpus real, gpusUsable real, criticalAlerts real, warningAlerts real);
  create table nodeMinute (minute integer not null, node integer not null, takesWork integer, gpuUse integer,
    gpuTemperature integer, gpuPower integer, cpuUse integer, memoryUse integer, primary key (minute, node)) without rowid`;
