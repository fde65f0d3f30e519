package scaffold

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/pod"
	"gyre/internal/gosim/program/scenario"
)

const (
	operatorScenario = "operator.txt"
	samplesDir       = "config/samples"
	examplesDir      = "examples"
	// programDir is below bin, which the projects of kubebuilder keep out of git, and apart from their own bin/manager.
	programDir = "bin/gyre"
)

// An operatorProject is a project with the layout of kubebuilder, which operator-sdk shares.
type operatorProject struct {
	Proposal
	files fs.FS
	dir   string
	read  func(path string) ([]kube.Manifest, error)
}

func proposeForOperator(dir string, w io.Writer) (*Proposal, error) {
	files := os.DirFS(dir)
	if deployedPaths(files) == nil {
		return nil, nil
	}
	if err := kube.BuildReader(w); err != nil {
		return nil, err
	}
	read := func(path string) ([]kube.Manifest, error) { return kube.ReadManifests(dir, path) }
	return (&operatorProject{dir: dir, files: files, read: read}).propose()
}

// deployedPaths returns the manifests that make deploy installs, or nil if this is no project of an operator.
func deployedPaths(files fs.FS) []string {
	isMissing := func(path string) bool {
		_, err := fs.Stat(files, path)
		return err != nil
	}
	switch {
	case !isMissing("config/default"):
		return []string{"config/default"}
	case !isMissing("config/manager"):
		return slices.DeleteFunc([]string{"config/crd", "config/rbac", "config/manager"}, isMissing)
	}
	return nil
}

func (o *operatorProject) propose() (*Proposal, error) {
	paths := deployedPaths(o.files)
	var manifests []kube.Manifest
	for _, path := range paths {
		more, err := o.read(path)
		if err != nil {
			return nil, err
		}
		manifests = append(manifests, more...)
	}
	// Some projects leave their definitions to make install.
	if len(definedKinds(manifests)) == 0 && !slices.Contains(paths, "config/crd") {
		if definitions, err := o.read("config/crd"); err == nil {
			paths, manifests = append([]string{"config/crd"}, paths...), append(definitions, manifests...)
		}
	}
	o.add("# The operator as it is deployed, with its samples.")
	o.add("kubernetes %s with %s", kube.Version, strings.Join(paths, ","))
	if err := o.addPrograms(manifests, paths); err != nil {
		return nil, err
	}
	o.addWorkload(definedKinds(manifests))
	o.Files = []File{o.scenarioFile(operatorScenario)}
	o.Commands = append(o.Commands, "gyre fuzz "+operatorScenario+" --for 10m")
	return &o.Proposal, nil
}

// isWord reports whether a name from the project can stand in a scenario as it is.
var isWord = regexp.MustCompile(`^[\w/.][\w./+@-]*$`).MatchString

// addPrograms adds an operator line for each Deployment that runs a command of the project, and the command that builds
// it.
func (o *operatorProject) addPrograms(manifests []kube.Manifest, paths []string) error {
	image := o.readImage(o.dir, usualBuild)
	deployments, err := pod.Deployments(manifests, "default")
	dirs := slices.DeleteFunc(readModule(o.dir, "").mainPackages(), func(dir string) bool {
		return dir != "." && dir != "cmd" && path.Dir(dir) != "cmd"
	})
	deployments = slices.DeleteFunc(deployments, func(d *pod.Deployment) bool { return !isWord(d.Name) })
	switch {
	case err != nil:
		return err
	case len(deployments) == 0:
		return fmt.Errorf("%s has no Deployment", strings.Join(paths, ", "))
	case len(dirs) == 0:
		return errors.New("found no main package here, in cmd or below it; Gyre runs only operators that are written in Go")
	}
	// The first one counts as the manager, which runs even if no package has its name.
	isManager := func(d *pod.Deployment) bool { return strings.HasSuffix(d.Name, "controller-manager") }
	if i := slices.IndexFunc(deployments, isManager); i > 0 {
		deployments[0], deployments[i] = deployments[i], deployments[0]
	}
	var managerCommand string
	hosts := 0
	for i, d := range deployments {
		command := path.Base(d.Command()[0])
		names := []string{command, d.Name, d.Name[strings.LastIndex(d.Name, "-")+1:]}
		if i == 0 {
			managerCommand, names = command, append(names, "manager", "operator", "controller")
		}
		dir, isClear := packageFor(dirs, names...)
		sharesProgram := command == managerCommand && command != "."
		if i > 0 && !slices.Contains(names, path.Base(dir)) && !sharesProgram {
			o.note("No program runs as the Deployment %s. If it is one of yours, add an operator line.", d.Name)
			continue
		}
		if !isClear {
			o.note("%s is assumed to run ./%s. The project's commands are %s.", d.Name, dir, cli.Few(dirs))
		}
		program := programDir + "/" + programName(dir, d)
		build := "gyre build -o " + program + " " + packagePath(dir)
		if !slices.Contains(o.Commands, build) {
			o.Commands = append(o.Commands, build)
		}
		hosts++
		replicas := fmt.Sprint("op", hosts)
		if i == 0 && mayRunTwice(d) {
			hosts++
			replicas += fmt.Sprint(",op", hosts)
		}
		if i == 0 && d.Command()[0] == "" {
			program += entrypointArgs(image.entrypoint)
		}
		o.add("operator %s as %s runs %s", replicas, d.Name, program)
	}
	for _, m := range imageFiles(o.files, image) {
		if isWord(m.source) && isWord(m.target) && !strings.HasPrefix(strings.ToUpper(m.source), "LICENSE") {
			o.add("copy %s %s", m.source, m.target)
		}
	}
	return nil
}

// programName returns the name for the executable of the package in dir, which runs as the Deployment d.
func programName(dir string, d *pod.Deployment) string {
	name, command := "manager", d.Command()
	if dir != "." && dir != "cmd" {
		name = path.Base(dir)
	}
	// A replica would take the subcommand of /operator manager for the program, and /operator for a wrapper.
	if len(command) > 1 && command[1] == name && isWord(command[0]) && !isWrapper(command[0]) {
		return path.Base(command[0])
	}
	return name
}

// entrypointArgs returns what follows the program in an operator line, if the image's entrypoint has arguments such as
// a subcommand.
func entrypointArgs(words []string) string {
	isOdd := func(word string) bool { return !isPlainArg(word) }
	if len(words) < 2 || isWrapper(words[0]) || slices.ContainsFunc(words[1:], isOdd) {
		return ""
	}
	return " " + strings.Join(words[1:], " ") + " " + scenario.ArgsPlaceholder
}

var isPlainArg = regexp.MustCompile(`^[\w./:=,-]+$`).MatchString

var electsLeader = regexp.MustCompile(`^--?(?:enable-)?leader-elect(?:ion)?(?:=true)?$`)

// mayRunTwice reports whether a Deployment shows that two replicas may run at once, so that a failover can be tested.
func mayRunTwice(d *pod.Deployment) bool {
	return d.Replicas > 1 || slices.ContainsFunc(d.Command(), electsLeader.MatchString)
}

// definedKinds returns the kinds that some manifests define, each as KIND.GROUP.
func definedKinds(manifests []kube.Manifest) (kinds []string) {
	for _, m := range manifests {
		if group, kind := m.Defines(); kind != "" {
			kinds = append(kinds, kind+"."+group)
		}
	}
	return kinds
}

// addWorkload adds the lines that apply and delete the project's samples.
func (o *operatorProject) addWorkload(kinds []string) {
	samples := o.samples(kinds)
	if len(samples) == 0 {
		o.note("Neither %s nor %s has an object of the project's kinds. Name one in the lines apply and delete.",
			samplesDir, examplesDir)
		o.add("# 10s apply sample.yaml\n# 40s delete sample.yaml")
	}
	for _, sample := range samples {
		o.add("10s apply %s", sample)
	}
	for _, sample := range slices.Backward(samples) {
		o.add("40s delete %s", sample)
	}
	o.add("vary all")
}

// samples returns the paths of the workload: the kustomization of the samples, if it has one of the project's kinds, or
// else one file for each of the first few kinds. The other files are usually variants of the same object. A path
// with a kind that is not installed cannot be applied, and is left out.
func (o *operatorProject) samples(kinds []string) (paths []string) {
	const maxFiles = 3
	defined, kinds := kinds, slices.Clone(kinds)
	isUndefined := func(m kube.Manifest) bool { return m.IsCustom() && !slices.Contains(defined, m.Kind+"."+m.Group) }
	// takeKinds reports whether path has a kind that no earlier sample has.
	takeKinds := func(path string) bool {
		manifests, err := o.read(path)
		if err != nil {
			reason, _, _ := strings.Cut(err.Error(), "\n")
			o.note("A sample is left out: %s", reason)
		}
		if i := slices.IndexFunc(manifests, isUndefined); i >= 0 {
			o.note("%s is left out, since the project does not install its kind %s.", path, manifests[i].Kind)
			return false
		}
		before := len(kinds)
		for _, m := range manifests {
			kinds = slices.DeleteFunc(kinds, func(kind string) bool { return kind == m.Kind+"."+m.Group })
		}
		return len(kinds) < before
	}
	if _, err := fs.Stat(o.files, samplesDir+"/kustomization.yaml"); err == nil && takeKinds(samplesDir) {
		return []string{samplesDir}
	}
	// kubebuilder names a sample GROUP_VERSION_KIND.yaml. Among the others, a short name suggests a basic one.
	rank := func(name string) int {
		if strings.Count(name, "_") == 2 && strings.Contains(name, "_v") {
			return 0
		}
		return len(name)
	}
	for _, dir := range []string{samplesDir, examplesDir} {
		names, _ := fs.Glob(o.files, dir+"/*.y*ml") // the pattern is valid
		slices.SortStableFunc(names, func(a, b string) int { return rank(a) - rank(b) })
		for _, name := range names {
			if len(kinds) > 0 && len(paths) < maxFiles && isWord(name) && path.Base(name) != "kustomization.yaml" &&
				takeKinds(name) {
				paths = append(paths, name)
			}
		}
		if len(paths) > 0 {
			break
		}
	}
	if len(paths) > 0 && len(kinds) > 0 {
		o.note("The workload has no %s.", cli.Few(kinds))
	}
	return paths
}
