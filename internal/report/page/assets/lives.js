"use strict";

// The lives of terminators: a bar for each, as its router and each controller believe it.

// What a host believes of a terminator.
const none = 0; // there is none, or there was none yet
const between = 1; // it is being created or deleted
const exists = 2;

function stateOf(value) {
  if (value === "") return none;
  return /(^|, )(row|established) /.test(value) ? exists : between;
}

// Life is a track of a terminator. It knows at once how long the terminator existed between any two times, however often
// it came and went.
class Life {
  constructor(track, end) {
    this.host = track.host;
    this.at = track.at;
    this.end = end;
    this.states = track.value.map((v) => stateOf(v));
    this.born = this.at[this.states.indexOf(exists)] ?? Infinity;
    const ids = track.value.map((v) => v.match(/(?<=^|, )row [^,]*/g) ?? []);
    this.created = ids.reduce((sum, now, i) => sum + now.filter((id) => !ids[i - 1]?.includes(id)).length, 0);
    this.spent = [, between, exists].map((state) => {
      const sum = new Float64Array(this.at.length + 1);
      this.states.forEach((s, i) => (sum[i + 1] = sum[i] + (s === state ? (this.at[i + 1] ?? end) - this.at[i] : 0)));
      return sum;
    });
  }

  // until returns how long the terminator was in a state up to a time.
  until(t, state) {
    const i = after(this.at, t) - 1;
    if (i < 0) return 0;
    return this.spent[state][i] + (this.states[i] === state ? Math.min(t, this.end) - this.at[i] : 0);
  }

  // draw paints the life as a bar. Each column of pixels has the mean colour of its time.
  draw(b, line, y, height) {
    const colors = [b.parts("none"), b.parts("between"), b.parts("exists")];
    const mean = (from, to) => {
      if (to <= this.at[0] || from >= this.end || !this.at.length) return "";
      const share = [, between, exists].map((s) => (this.until(to, s) - this.until(from, s)) / (to - from));
      share[none] = from < this.born ? 0 : Math.max(0, 1 - share[between] - share[exists]);
      const sum = share[none] + share[between] + share[exists];
      if (sum < 0.01) return "";
      return `rgb(${[0, 1, 2].map((c) => Math.round(share.reduce((all, s, i) => all + (s / sum) * colors[i][c], 0))).join(" ")})`;
    };
    let [start, color] = [labels, ""]; // columns of one colour are one rectangle
    const columns = Math.ceil((line.width - labels) * b.density);
    for (let i = 0, step; i <= columns; i += step) {
      const x = labels + i / b.density;
      const [from, to] = [line.time(x), line.time(x + 1 / b.density)];
      const until = this.at[after(this.at, from)] ?? this.end; // the columns before it are all the same
      step = until > to ? Math.max(1, Math.min(columns - i, Math.floor((line.x(until) - x) * b.density))) : 1;
      const next = i < columns ? mean(from, to) : null;
      if (next === color) continue;
      if (color) {
        b.ctx.fillStyle = color;
        b.ctx.fillRect(start, y, x - start, height);
      }
      [start, color] = [x, next];
    }
  }
}

const bar = 14;
const row = 17; // from one bar to the next
const heading = 26;

const shown = 5; // places, until all are asked for

const placesMost = 150; // a canvas cannot be endlessly high; searching finds the others

// Lives is the picture of the terminators of a run.
class Lives {
  constructor(parent, run, line) {
    this.line = line;
    this.places = new Map();
    for (const track of run.tracks.filter((t) => t.kind === "terminator")) {
      const bars = this.places.get(track.about) ?? [];
      this.places.set(track.about, bars);
      bars.push(new Life(track, run.end));
    }
    this.subjects = run.verdicts.filter((v) => v.status === "violated").map((v) => v.subject);
    this.canvas = parent.appendChild(document.createElement("canvas"));
    this.rest = parent.appendChild(document.createElement("button"));
    this.rest.addEventListener("click", () => {
      this.limit = placesMost;
      this.find("");
      line.draw();
    });
    this.limit = shown;
    this.find("");
  }

  // find chooses the places to show: first those that a verdict is about, then those whose terminators changed most.
  find(text) {
    const weight = ([about, bars]) => (this.subjects.includes(about) ? 1e9 : 0) + Math.max(...bars.map((l) => l.created));
    const found = [...this.places].filter(([about]) => about.includes(text));
    this.list = (found.length ? found : [...this.places]).toSorted((a, b) => weight(b) - weight(a)).slice(0, this.limit);
    this.rest.hidden = this.places.size <= this.list.length || this.limit > shown;
    this.rest.textContent = `Show ${this.places.size} terminators`;
  }

  draw() {
    let height = 0;
    for (const [, bars] of this.list) height += heading + bars.length * row;
    const b = brush(this.canvas, this.line.width, height + 30);
    let y = 0;
    for (const [about, bars] of this.list) {
      const created = Math.max(...bars.map((l) => l.created));
      b.ctx.fillStyle = b.color("text");
      b.ctx.fillText(`${about}: created ${["never", "once", "twice"][created] ?? created + " times in all"}`, 0, y + 14);
      y += heading;
      for (const life of bars) {
        b.ctx.fillStyle = b.color("quiet");
        b.ctx.fillText(life.host, 0, y + bar / 2, labels - 6);
        life.draw(b, this.line, y, bar);
        y += row;
      }
    }
    moment(b, this.line, y);
    axis(b, this.line, y);
  }
}

// axis writes the times below a picture.
function axis(b, line, y) {
  const { times, digits } = ticks(line.from, line.to, (line.width - labels) / 90);
  b.ctx.textAlign = "center";
  for (const t of times) {
    b.ctx.fillStyle = b.color("line");
    b.ctx.fillRect(line.x(t), y, 1, 5);
    b.ctx.fillStyle = b.color("quiet");
    b.ctx.fillText(clock(t, digits), Math.min(line.x(t), line.width - 30), y + 16);
  }
  b.ctx.textAlign = "start";
}
