"use strict";

// The part of time that is shown. All pictures of a run lie below each other on it.

const labels = 64; // width of the names to the left of the pictures

class Timeline {
  // root holds the pictures, end is that of the run.
  constructor(root, end) {
    this.root = root;
    this.end = end;
    this.pictures = [];
    this.zoom = libraries
      .zoom()
      .clickDistance(4)
      .filter((e) => !e.button && (e.type !== "wheel" || e.ctrlKey || e.metaKey)) // a wheel alone scrolls the page
      .on("zoom", (e) => this.moved(e.transform));
    this.zone = libraries.select(root).call(this.zoom);
    new ResizeObserver(() => this.resize()).observe(root);
    addEventListener("beforeprint", () => this.now());
    addEventListener("afterprint", () => this.draw());
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => this.draw());
  }

  // show shows the time between two moments.
  show(from, to) {
    const least = 100; // microseconds
    const span = Math.min(this.end, Math.max(least, to - from));
    from = Math.min(Math.max(0, from), this.end - span);
    [this.from, this.to] = [from, from + span];
    this.resize();
  }

  resize() {
    this.width = this.root.clientWidth;
    const plot = this.width - labels;
    if (plot <= 0 || this.to === undefined) return;
    const k = this.end / (this.to - this.from);
    const x = labels * (1 - k) - (this.from / this.end) * plot * k;
    this.zoom
      .extent([[labels, 0], [this.width, 1]])
      .translateExtent([[labels, -Infinity], [this.width, Infinity]])
      .scaleExtent([1, Math.max(1, this.end / 100)]);
    this.zone.call(this.zoom.transform, libraries.zoomIdentity.translate(x, 0).scale(k));
  }

  moved(t) {
    const time = (x) => ((t.invertX(x) - labels) / (this.width - labels)) * this.end;
    [this.from, this.to] = [time(labels), time(this.width)];
    this.draw();
  }

  x(t) {
    return labels + ((t - this.from) / (this.to - this.from)) * (this.width - labels);
  }

  time(x) {
    return this.from + ((x - labels) / (this.width - labels)) * (this.to - this.from);
  }

  // draw draws all pictures soon, once.
  draw() {
    this.frame ??= requestAnimationFrame(() => {
      this.frame = null;
      this.now();
    });
  }

  now() {
    for (const picture of this.pictures) {
      if (!picture.canvas?.closest("[hidden]")) picture.draw();
    }
  }

  // key moves or zooms. It returns false for any other key.
  key(key) {
    const span = this.to - this.from;
    const steps = { ArrowLeft: [-0.2, -0.2], ArrowRight: [0.2, 0.2], "+": [0.25, -0.25], "=": [0.25, -0.25], "-": [-0.5, 0.5] };
    if (key === "0") this.show(0, this.end);
    else if (steps[key]) this.show(this.from + steps[key][0] * span, this.to + steps[key][1] * span);
    else return false;
    return true;
  }
}

// Overview shows the whole run in a strip, and which part of it the pictures show.
class Overview {
  constructor(parent, lives, line) {
    this.line = line;
    this.lives = lives.flatMap((l) => l.list.slice(0, 1).map(([, bars]) => bars.at(-1)));
    this.canvas = parent.appendChild(document.createElement("canvas"));
    this.canvas.addEventListener("pointerdown", (e) => {
      e.stopPropagation(); // a drag of the strip is no drag of the pictures
      this.canvas.setPointerCapture(e.pointerId);
      this.move(e);
    });
    this.canvas.addEventListener("pointermove", (e) => e.buttons && this.move(e));
    this.canvas.addEventListener("mousedown", (e) => e.stopPropagation());
  }

  move(e) {
    const middle = this.whole().time(e.offsetX);
    const half = (this.line.to - this.line.from) / 2;
    this.line.show(middle - half, middle + half);
  }

  // whole is the time axis of the strip.
  whole() {
    const whole = Object.create(this.line);
    return Object.assign(whole, { from: 0, to: this.line.end });
  }

  draw() {
    const whole = this.whole();
    const height = Math.max(1, this.lives.length) * 12;
    const b = brush(this.canvas, whole.width, height + 34);
    b.ctx.fillStyle = b.color("quiet");
    b.ctx.fillText("whole run", 0, height / 2 + 4, labels - 6);
    this.lives.forEach((life, i) => life.draw(b, whole, 4 + i * 12, 10));
    const [from, to] = [whole.x(this.line.from), whole.x(this.line.to)];
    b.ctx.strokeStyle = b.color("text");
    b.ctx.lineWidth = 2;
    b.ctx.strokeRect(Math.min(from, whole.width - 5), 1, Math.max(4, to - from - 1), height + 4);
    axis(b, whole, height + 6);
  }
}

// brush prepares a canvas for drawing, as wide as its parent.
function brush(canvas, width, height) {
  const density = matchMedia("print").matches ? 3 : window.devicePixelRatio || 1;
  canvas.width = Math.round(width * density);
  canvas.height = Math.round(height * density);
  canvas.style.width = width + "px";
  canvas.style.height = height + "px";
  const ctx = canvas.getContext("2d");
  ctx.scale(density, density);
  ctx.font = "13px system-ui, -apple-system, sans-serif";
  ctx.textBaseline = "middle";
  const style = getComputedStyle(canvas);
  const known = {}; // asking for a style is slow
  const color = (name) => (known[name] ??= style.getPropertyValue("--" + name).trim());
  return { ctx, density, color, parts: (name) => color(name).split(" ").map(Number) };
}
