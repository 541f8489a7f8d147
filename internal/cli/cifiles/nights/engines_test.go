//go:build unix

package nights

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
)

type gitlabJob struct {
	Extends      string
	Needs        []string
	Script       []string
	Dependencies []string
	Parallel     int
	Rules        []struct{ When string }
	Cache        []struct {
		Key, Policy, When string
		Paths             []string
	}
	Artifacts struct {
		When    string
		Paths   []string
		Reports struct{ JUnit string }
	}
}

// gitlab stands in for GitLab CI.
type gitlab struct {
	*project
	caches    map[string]string // folders by key
	artifacts map[string]string // folders by job
	pipeline  int
}

// night runs a scheduled pipeline, and returns the machine of its report.
func (g *gitlab) night() *machine {
	var jobs map[string]gitlabJob
	g.decode("ci/simrun.gitlab-ci.yml", &jobs)
	g.pipeline++
	g.artifacts = map[string]string{}
	failed := g.job("simrun-build", 0).code != 0
	for i := 1; i <= jobs["simrun-shard"].Parallel; i++ {
		failed = g.dies(i) || g.job("simrun-shard", i).code != 0 || failed
	}
	if !applies(jobs["simrun-report"].Rules[0].When, failed) {
		g.Fatal("the night has no report")
	}
	return g.job("simrun-report", 0)
}

// applies evaluates the keyword when.
func applies(when string, failed bool) bool {
	return map[string]bool{"": !failed, "always": true, "on_failure": failed}[when]
}

func (g *gitlab) job(name string, index int) *machine {
	var jobs map[string]gitlabJob
	g.decode("ci/simrun.gitlab-ci.yml", &jobs)
	job, m := jobs[name], g.machine()
	if job.Cache == nil {
		job.Cache = jobs[job.Extends].Cache
	}
	cache := job.Cache[0]
	key, stored := cache.Key, cache.Paths[0]
	if folder, ok := g.caches[key]; ok {
		copyFiles(folder, m.path(stored))
	}
	for _, before := range slices.Concat(job.Needs, job.Dependencies) {
		if folder, ok := g.artifacts[before]; ok {
			copyFiles(folder, m.home)
		}
	}
	variables := map[string]string{"CI_PIPELINE_ID": strconv.Itoa(1000 + g.pipeline), "CI_COMMIT_SHA": "0a1b0a1b0a1b", "CI_NODE_TOTAL": strconv.Itoa(max(job.Parallel, 1))}
	variables["CI_PIPELINE_CREATED_AT"] = fmt.Sprintf("2027-03-%02dT02:17:00Z", g.pipeline)
	if index > 0 {
		variables["CI_NODE_INDEX"] = strconv.Itoa(index)
	}
	for _, line := range job.Script {
		if m.run(line, variables) != 0 {
			break
		}
	}
	if cache.Policy != "pull" && applies(cache.When, m.code != 0) {
		g.caches[key] = g.TempDir()
		copyFiles(m.path(stored), g.caches[key])
	}
	if applies(job.Artifacts.When, m.code != 0) {
		g.artifacts[name] = cmp.Or(g.artifacts[name], g.TempDir())
		for _, path := range job.Artifacts.Paths {
			copyFiles(m.path(path), g.artifacts[name]+"/"+path)
		}
	}
	if junit := job.Artifacts.Reports.JUnit; junit != "" {
		read(m.path(strings.Replace(junit, "**/", "", 1)))
	}
	g.Logf("%s %d: exit code %d\n%s", name, index, m.code, &m.log)
	return m
}

type kubernetesJob struct {
	Spec struct {
		Completions int
		Template    struct {
			Spec struct {
				Security   security `yaml:"securityContext"`
				Volumes    []map[string]any
				Grace      int            `yaml:"terminationGracePeriodSeconds"`
				Others     map[string]any `yaml:",inline"`
				Containers []struct {
					Security security `yaml:"securityContext"`
					Command  []string
					Env      []struct {
						Name, Value string
						From        struct {
							Field struct {
								Path string `yaml:"fieldPath"`
							} `yaml:"fieldRef"`
						} `yaml:"valueFrom"`
					}
					Mounts []struct {
						Path string `yaml:"mountPath"`
					} `yaml:"volumeMounts"`
				}
			}
		}
	}
}

// security is the securityContext of a pod or a container.
type security struct {
	NonRoot      bool                  `yaml:"runAsNonRoot"`
	User         int                   `yaml:"runAsUser"`
	VolumeGroup  int                   `yaml:"fsGroup"`
	Seccomp      struct{ Type string } `yaml:"seccompProfile"`
	Escalation   *bool                 `yaml:"allowPrivilegeEscalation"`
	Capabilities struct{ Add, Drop []string }
	Privileged   bool
}

// checkRestricted checks the fields of the Pod Security Standard "restricted", and that the pod has the user of the image.
func (job kubernetesJob) checkRestricted(t *testing.T, dockerfile string) {
	t.Helper()
	spec := job.Spec.Template.Spec
	if s := spec.Security; !s.NonRoot || s.User == 0 || s.VolumeGroup == 0 || s.Seccomp.Type != "RuntimeDefault" || !strings.Contains(dockerfile, fmt.Sprintf("\nUSER %d:", s.User)) {
		t.Errorf("the pod has %+v", s)
	}
	for _, c := range spec.Containers {
		if s := c.Security; s.Escalation == nil || *s.Escalation || s.Privileged || s.Capabilities.Add != nil || !slices.Equal(s.Capabilities.Drop, []string{"ALL"}) {
			t.Errorf("a container has %+v", s)
		}
	}
	if len(spec.Volumes) != 1 || spec.Volumes[0]["persistentVolumeClaim"] == nil || len(spec.Others) != 2 || spec.Others["restartPolicy"] == nil || spec.Others["nodeSelector"] == nil {
		t.Errorf("volumes %v and fields %v: the standard forbids some, such as those of the host", spec.Volumes, spec.Others)
	}
}

// pod runs the container of a job in an image. The folder volume takes the place of its volume.
func pod(image *machine, job kubernetesJob, name, volume string, variables map[string]string) *machine {
	c := job.Spec.Template.Spec.Containers[0]
	all := map[string]string{"GOPROXY": "off"}
	for _, v := range c.Env {
		switch all[v.Name] = v.Value; {
		case v.From.Field.Path == "metadata.labels['batch.kubernetes.io/job-name']",
			v.From.Field.Path == "metadata.labels['batch.kubernetes.io/controller-uid']":
			all[v.Name] = name
		case v.Value == c.Mounts[0].Path:
			all[v.Name] = volume
		}
	}
	maps.Copy(all, variables)
	if len(c.Command) != 3 || c.Command[0] != "sh" || c.Command[1] != "-c" {
		image.Fatalf("unknown command %q", c.Command)
	}
	m := &machine{project: image.project, home: image.home, folder: image.home}
	m.run(c.Command[2], all)
	m.Logf("%s %v: exit code %d\n%s", name, variables, m.code, &m.log)
	return m
}
