// What the report uses of each library.
export { select, pointer } from "d3-selection";
export { zoom, zoomIdentity, zoomTransform } from "d3-zoom";
export { default as uPlot } from "uplot";
