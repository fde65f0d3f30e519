// Package campaign plays generated plans in parallel and saves the violations that it finds.
//
// A campaign is a sequence of seeds. Its result depends only on its configuration, not on the number of workers.
// Workers play seeds in any order, but the results are taken in the order of the seeds. Some strategies start from
// earlier plans that reached new states. These plans are published once per epoch, a fixed number of seeds: a seed of
// epoch e sees the plans of epochs up to e-2. So workers hardly ever wait for each other.
//
// A finding is saved as soon as it is found, before it is shrunk. A journal has a line for each finished seed. If a
// campaign is killed, only the plans being played are lost, and it can be resumed.
package campaign
