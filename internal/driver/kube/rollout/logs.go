package rollout

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// maxLogBytes bounds the lines of one container.
const maxLogBytes = 256 << 10

// logs implements the rule logLines for one wait. It prints the last lines of a workload's first crash at once, and those of its last one
// if the wait fails. The lines are untrusted and may contain unknown secrets, so they leave this type only through its printer.
type logs struct {
	server server
	out    *printer
	lines  int
	public bool
	// latest has the last excerpt of each workload, because its pod may be gone when the wait fails. printed has its last printed text.
	latest  map[manifest.ID]excerpt
	printed map[manifest.ID]string
	// shown has the subjects of the containers whose lines are in the log.
	shown map[string]bool
}

// An excerpt is the redacted end of the log of one run of a container.
type excerpt struct {
	run           runID
	subject, text string
	// isOld is set if the container had failed before the release.
	isOld bool
}

func newLogs(s server, out *printer, lines int, public bool) *logs {
	return &logs{server: s, out: out, lines: lines, public: public,
		latest: map[manifest.ID]excerpt{}, printed: map[manifest.ID]string{}, shown: map[string]bool{}}
}

// follow reads the log of a workload's crashed container, if it has one.
func (l *logs) follow(ctx context.Context, w workload) {
	err := l.fetch(ctx, w, failingContainer(w))
	if cluster.IsDenied(err) { // other errors may pass
		l.noteOmission(w.id, err)
	}
	if l.printed[w.id] == "" {
		l.print(w.id)
	}
}

// finish prints the last lines of a workload after its wait has failed. culprit is the container that failed it, or nil.
func (l *logs) finish(ctx context.Context, w workload, culprit *container) {
	err := l.fetch(ctx, w, cmp.Or(culprit, failingContainer(w), lists.Find(w.containers(), container.isUnfinished)))
	l.print(w.id)
	if err != nil && l.printed[w.id] == "" {
		l.noteOmission(w.id, err)
	}
}

func failingContainer(w workload) *container {
	return cmp.Or(lists.Find(w.containers(), container.hasCrashed), lists.Find(w.containers(), container.isFailing))
}

// fetch makes a container's log the latest excerpt of its workload. Of a restarted container, it reads the run that has crashed. c may be nil.
func (l *logs) fetch(ctx context.Context, w workload, c *container) error {
	if c == nil || l.lines == 0 {
		return nil
	}
	if l.public {
		return errors.New("the repository is public")
	}
	run := c.run()
	// A waiting container may have started again since its status was written. Its crashed run is the previous one in both cases.
	previous := c.State.Terminated == nil && c.LastTerminationState.Terminated != nil
	if previous && c.isRunning() {
		run.restarts--
	}
	if l.latest[w.id].run == run {
		return nil
	}
	masker, err := maskerOf(ctx, l.server, c.pod)
	if err != nil {
		return err
	}
	text, err := l.read(ctx, c, previous)
	if err != nil {
		return err
	}
	l.latest[w.id] = excerpt{run: run, subject: c.subject(), text: strings.TrimRight(masker.String(text), "\r\n"), isOld: w.failedEarlier()}
	return nil
}

func (l *logs) read(ctx context.Context, c *container, previous bool) (string, error) {
	data, err := l.server.podLog(ctx, c.pod,
		&corev1.PodLogOptions{Container: c.Name, Previous: previous, TailLines: new(int64(l.lines)), LimitBytes: new(int64(maxLogBytes))})
	switch text := string(data); {
	case err != nil:
		return "", fmt.Errorf("reading it needs the permission to get pods/log in %s: %w", c.pod.Namespace, err)
	case strings.HasPrefix(text, "unable to retrieve container logs"): // a kubelet sends this with the status 200
		return "", errors.New("its node no longer has it")
	case len(text) >= maxLogBytes: // the cut may have split a secret
		return text[:strings.LastIndexByte(text, '\n')+1] + "(the remaining lines are too long)", nil
	default:
		return text, nil
	}
}

// print logs the latest excerpt of a workload, unless it repeats the one before. A prefix keeps its lines from passing for ours.
func (l *logs) print(id manifest.ID) {
	e := l.latest[id]
	if e.text == "" {
		return
	}
	l.shown[e.subject] = true
	if e.text == l.printed[id] {
		return
	}
	l.printed[id] = e.text
	heading := "LOG     the last lines of " + e.subject
	if e.isOld {
		heading += ", from an earlier run"
	}
	l.out.log(heading + ":")
	for line := range strings.FieldsFuncSeq(e.text, func(r rune) bool { return r == '\n' || r == '\r' }) {
		l.out.log("LOG     > " + line)
	}
}

// advice names the rule logLines if it is off, and would have shown the log of a container.
func (l *logs) advice(hasLog bool) []string {
	if !hasLog || l.lines > 0 || l.public {
		return nil
	}
	return []string{"if the container logs no secrets, set policy.rollout.logLines in the Environment to see its last lines in the run's log"}
}

func (l *logs) noteOmission(id manifest.ID, why error) {
	l.out.once(fmt.Sprintf("NOTE    the log of %s is not shown: %v", id, why))
}

// maskerOf returns a Masker for the Secrets that a pod's containers can read. It fails if one of them is unknown.
func maskerOf(ctx context.Context, s server, pod *corev1.Pod) (*driver.Masker, error) {
	var secrets manifest.Objects
	isRequired := secretsOf(pod)
	for _, name := range slices.Sorted(maps.Keys(isRequired)) {
		id := manifest.ID{APIVersion: "v1", Kind: "Secret", Namespace: pod.Namespace, Name: name}
		switch live, err := s.Get(ctx, id); {
		case err != nil:
			return nil, fmt.Errorf("redacting it needs the permission to get %s: %w", id, err)
		case live != nil:
			secrets = append(secrets, manifest.Object{ID: id, Content: live})
		case isRequired[name]:
			return nil, fmt.Errorf("it cannot be redacted, because %s does not exist", id)
		}
	}
	return driver.NewMasker(secrets.SecretValues()...), nil
}

// secretsOf returns the names of the Secrets in a pod's variables and volumes, and whether the pod requires each.
func secretsOf(pod *corev1.Pod) map[string]bool {
	isRequired := map[string]bool{}
	add := func(name string, optional *bool) {
		isRequired[name] = isRequired[name] || optional == nil || !*optional
	}
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		for _, variable := range c.Env {
			if from := variable.ValueFrom; from != nil && from.SecretKeyRef != nil {
				add(from.SecretKeyRef.Name, from.SecretKeyRef.Optional)
			}
		}
		for _, from := range c.EnvFrom {
			if from.SecretRef != nil {
				add(from.SecretRef.Name, from.SecretRef.Optional)
			}
		}
	}
	for _, volume := range pod.Spec.Volumes {
		if volume.Secret != nil {
			add(volume.Secret.SecretName, volume.Secret.Optional)
		}
		if volume.Projected == nil {
			continue
		}
		for _, source := range volume.Projected.Sources {
			if source.Secret != nil {
				add(source.Secret.Name, source.Secret.Optional)
			}
		}
	}
	return isRequired
}
