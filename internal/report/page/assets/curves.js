"use strict";

// Curves of a run: numbers over time.

// lag returns how many log entries the controllers are apart, at each time at which that changes.
function lag(run) {
  const logs = run.tracks.filter((t) => t.about === "log index" && t.at.length);
  const all = logs.flatMap((t, host) => Array.from(t.at, (at, i) => [at, host, Number(t.value[i])]));
  const newest = new Map();
  return all.sort((a, b) => a[0] - b[0]).map(([at, host, index]) => {
    newest.set(host, index);
    return [at, Math.max(...newest.values()) - Math.min(...newest.values())];
  });
}

// busy returns how many events a second there were.
function busy(run) {
  const slots = run.busy[0].length;
  const span = run.end / slots;
  return Array.from({ length: slots }, (_, i) => [i * span, run.busy.reduce((sum, host) => sum + host[i], 0) / (span / second)]);
}

// curvesOf returns the titles of all curves, each with its points in each run.
function curvesOf(runs) {
  const all = new Map();
  runs.forEach((run, i) => {
    const add = (title, points) => {
      if (!all.has(title)) all.set(title, runs.map(() => []));
      all.get(title)[i] = points;
    };
    for (const t of run.tracks) {
      if (t.kind === "curve") add(t.about, Array.from(t.at, (at, i) => [at, Number(t.value[i])]));
    }
    add("events a second", busy(run));
    add("log entries that the slowest controller lacks", lag(run));
  });
  return [...all].filter(([, curves]) => curves.some((points) => points.length));
}

// thin returns the part of a curve between two times. If it has more points than pixels, each pixel has the lowest, the
// highest and the last value.
function thin([at, values], from, to, pixels) {
  const [first, last] = [Math.max(0, after(at, from) - 1), after(at, to) + 1]; // with the points on both sides
  if (last - first <= 3 * pixels) return [at.slice(first, last), values.slice(first, last)];
  const thinned = [[], []];
  const width = (to - from) / pixels;
  for (let i = first; i < Math.min(last, at.length); ) {
    const column = Math.max(from, at[i]) + width;
    let [low, high] = [values[i], values[i]];
    const start = at[i];
    for (; i < last && at[i] < column; i++) [low, high] = [Math.min(low, values[i]), Math.max(high, values[i])];
    [low, high, values[i - 1]].forEach((value, k) => {
      thinned[0].push(start + (k * width) / 4);
      thinned[1].push(value);
    });
  }
  return thinned;
}

const colors = ["message", "late", "good", "bad", "text", "quiet"];

// Curve is one number over time, with a line for each run.
class Curve {
  constructor(parent, title, curves, runs, line) {
    this.line = line;
    parent.appendChild(document.createElement("h3")).textContent = title;
    const root = parent.appendChild(document.createElement("div"));
    const color = (name) => () => getComputedStyle(root).getPropertyValue("--" + name);
    this.names = runs.map((run, i) => {
      const name = parent.insertBefore(document.createElement("span"), root);
      name.className = "name " + colors[i % colors.length];
      name.textContent = runs.length > 1 ? run.name : "";
      return name;
    });
    const paths = libraries.uPlot.paths.stepped({ align: 1 });
    this.lines = curves.map((points, i) => {
      const end = points.length ? [[runs[i].end, points.at(-1)[1]]] : [];
      const all = [...points, ...end];
      return [all.map((p) => p[0]), all.map((p) => p[1])];
    });
    this.plot = new libraries.uPlot(
      {
        width: line.width,
        height: 90,
        padding: [8, 0, 8, 0],
        legend: { show: false },
        cursor: { show: false },
        scales: { x: { time: false, auto: false }, y: { range: (_, low, high) => [0, Math.max(1, high)] } },
        axes: [{ show: false }, { size: labels, stroke: color("quiet"), grid: { stroke: color("line") }, ticks: { show: false }, space: 30 }],
        series: [
          {},
          ...curves.map((_, i) => ({ stroke: color(colors[i % colors.length]), width: 1.5, paths, spanGaps: true, points: { show: false } })),
        ],
      },
      null,
      root,
    );
  }

  // choose shows the lines of some runs.
  choose(runs) {
    runs.forEach((show, i) => {
      this.plot.setSeries(i + 1, { show });
      this.names[i].hidden = !show;
    });
  }

  draw() {
    if (this.plot.width !== this.line.width) this.plot.setSize({ width: this.line.width, height: 90 });
    const { from, to, width } = this.line;
    this.plot.setData(libraries.uPlot.join(this.lines.map((curve) => thin(curve, from, to, width))), false);
    this.plot.setScale("x", { min: from, max: to });
  }
}
