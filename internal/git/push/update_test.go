package push_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

func TestUpdateChainsChangesInOnePush(t *testing.T) {
	t.Parallel()
	remote := gittest.Bare(t)
	storetest.Hook(t, remote, "post-receive", "cat >> pushes")
	s := storetest.Open(t, gitstate.Options{RemoteURL: remote})
	r, err := s.Queue.Update(t.Context(), "b", func(current *gitstate.Snapshot) ([]push.Change, error) {
		if current.Revision() != "" {
			t.Errorf("current = %s, want the empty snapshot", current.Revision())
		}
		return []push.Change{
			{Message: "one", Edits: storetest.Edits(map[string]string{"a": "1"})},
			{Message: "same again", Edits: storetest.Edits(map[string]string{"a": "1"})},
			{Message: "two", Edits: storetest.Edits(map[string]string{"b": "2"})},
		}, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if got := gittest.Run(t, remote, "log", "--format=%H %s", "b"); got != r.Commits[1]+" two\n"+r.Commits[0]+" one" {
		t.Errorf("history = %q, commits = %v", got, r.Commits)
	}
	if len(r.Commits) != 2 || r.After.Revision() != r.Commits[1] || r.Before.Revision() != "" || r.Attempts != 1 {
		t.Errorf("result = %+v", r)
	}
	if diff := cmp.Diff(map[string]string{"a": "1", "b": "2"}, storetest.Contents(t, r.After)); diff != "" {
		t.Errorf("files (-want +got):\n%s", diff)
	}
	pushes, err := os.ReadFile(filepath.Join(remote, "pushes"))
	if n := strings.Count(string(pushes), "\n"); err != nil || n != 1 {
		t.Errorf("pushes: want 1, got %d (%v)", n, err)
	}
}

func TestUpdateWithNothingToDo(t *testing.T) {
	t.Parallel()
	remote := gittest.Bare(t)
	s := storetest.Open(t, gitstate.Options{RemoteURL: remote})
	for name, build := range map[string]func(*gitstate.Snapshot) ([]push.Change, error){
		"no changes": func(*gitstate.Snapshot) ([]push.Change, error) { return nil, nil },
		"no edits":   storetest.Put("m", nil),
	} {
		r, err := s.Queue.Update(t.Context(), "absent", build)
		if err != nil || r.Before != r.After || len(r.Commits) != 0 || r.Attempts != 0 {
			t.Errorf("%s: Update = %+v, %v", name, r, err)
		}
	}
	first := storetest.Publish(t, s, "b", "m", map[string]string{"f": "1"}).After
	r := storetest.Publish(t, s, "b", "again", map[string]string{"f": "1"})
	if r.After.Revision() != first.Revision() || len(r.Commits) != 0 {
		t.Errorf("equal content made %v", r.Commits)
	}
	if got := gittest.Run(t, remote, "for-each-ref", "--format=%(refname) %(objectname)"); got != "refs/heads/b "+first.Revision() {
		t.Errorf("refs = %q", got)
	}
}

// The window for outages has closed before the first race is lost, which must not end the retries.
func TestUpdateBuildsAnewAfterLostRace(t *testing.T) {
	t.Parallel()
	remote := gittest.Bare(t)
	s := storetest.Open(t, gitstate.Options{RemoteURL: remote, Retry: gitstate.Retry{Window: time.Nanosecond}})
	other := storetest.Open(t, gitstate.Options{RemoteURL: remote})
	storetest.Publish(t, s, "b", "m", map[string]string{"f": "0"})
	var seen []string
	r, err := s.Queue.Update(t.Context(), "b", func(current *gitstate.Snapshot) ([]push.Change, error) {
		data, err := current.ReadFile("f")
		if err != nil {
			return nil, err
		}
		seen = append(seen, string(data))
		if len(seen) <= 3 { // somebody else is faster three times
			storetest.Publish(t, other, "b", "theirs", map[string]string{"f": fmt.Sprint(len(seen))})
		}
		return []push.Change{{Message: "ours", Edits: storetest.Edits(map[string]string{"seen": string(data)})}}, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]string{"0", "1", "2", "3"}, seen); diff != "" {
		t.Errorf("builds saw (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(map[string]string{"f": "3", "seen": "3"}, storetest.Contents(t, r.After)); diff != "" || r.Attempts != 4 {
		t.Errorf("attempts %d, files (-want +got):\n%s", r.Attempts, diff)
	}
}

func TestUpdateGivesUp(t *testing.T) {
	t.Parallel()
	remote := gittest.Bare(t)
	s := storetest.Open(t, gitstate.Options{RemoteURL: remote, Retry: gitstate.Retry{Races: 3}})
	other := storetest.Open(t, gitstate.Options{RemoteURL: remote})
	builds := 0
	_, err := s.Queue.Update(t.Context(), "b", func(*gitstate.Snapshot) ([]push.Change, error) {
		builds++
		storetest.Publish(t, other, "b", "theirs", map[string]string{"f": fmt.Sprint(builds)})
		return []push.Change{{Message: "ours", Edits: storetest.Edits(map[string]string{"g": "1"})}}, nil
	})
	var refusal *transport.PushError
	if !errors.As(err, &refusal) || refusal.Kind != transport.Moved || builds != 3 {
		t.Errorf("error after %d builds = %v, want Moved after 3", builds, err)
	}
}

func TestUpdateReturnsBuildError(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, gitstate.Options{RemoteURL: gittest.Bare(t)})
	want := errors.New("no")
	if _, err := s.Queue.Update(t.Context(), "b", func(*gitstate.Snapshot) ([]push.Change, error) {
		return nil, want
	}); !errors.Is(err, want) {
		t.Errorf("error = %v, want %v", err, want)
	}
}

// Updates that come in while one is under way are published by one push; one that fails does not disturb the others.
func TestUpdatesOfOneStoreArePublishedTogether(t *testing.T) {
	t.Parallel()
	remote := gittest.Bare(t)
	storetest.Hook(t, remote, "post-receive", "cat >> pushes")
	s := storetest.Open(t, gitstate.Options{RemoteURL: remote})
	started, proceed := make(chan struct{}), make(chan struct{})
	var once sync.Once
	var first, others sync.WaitGroup
	first.Go(func() {
		_, err := s.Queue.Update(t.Context(), "b", func(*gitstate.Snapshot) ([]push.Change, error) {
			once.Do(func() { close(started) })
			<-proceed
			return []push.Change{{Message: "first", Edits: storetest.Edits(map[string]string{"first": "1"})}}, nil
		})
		if err != nil {
			t.Error(err)
		}
	})
	<-started
	want := map[string]string{"first": "1"}
	results := make([]push.Result, 20)
	for i := range results {
		path := fmt.Sprintf("u%d", i)
		if i != 7 {
			want[path] = "x"
		}
		others.Go(func() {
			r, err := s.Queue.Update(t.Context(), "b", func(*gitstate.Snapshot) ([]push.Change, error) {
				if i == 7 {
					return nil, errors.New("seven")
				}
				return []push.Change{{Message: path, Edits: storetest.Edits(map[string]string{path: "x"})}}, nil
			})
			results[i] = r
			if i == 7 != (err != nil) {
				t.Errorf("update %d: %v", i, err)
			}
		})
	}
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := s.Queue.Update(cancelled, "b", storetest.Put("no", map[string]string{"no": ""})); !errors.Is(err, context.Canceled) {
		t.Errorf("cancelled update: %v", err)
	}
	hosttest.Await(t, "the queued updates", func() bool { return push.Waiting(s.Queue, "b") >= len(results) })
	close(proceed)
	first.Wait()
	others.Wait()
	if diff := cmp.Diff(want, storetest.Contents(t, storetest.Fetch(t, s, "b"))); diff != "" {
		t.Errorf("files (-want +got):\n%s", diff)
	}
	for i, r := range results {
		if i == 7 {
			continue
		}
		if len(r.Commits) != 1 || gittest.Run(t, remote, "log", "-1", "--format=%s", r.Commits[0]) != fmt.Sprintf("u%d", i) {
			t.Errorf("update %d: commits %v", i, r.Commits)
		}
	}
	pushes, err := os.ReadFile(filepath.Join(remote, "pushes"))
	if n := strings.Count(string(pushes), "\n"); err != nil || n != 2 {
		t.Errorf("want one push for the first update and one for all others, got %d (%v)", n, err)
	}
}

// While updates are gathered they wait for others, and go out together as soon as somebody wants them.
func TestGather(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, gitstate.Options{RemoteURL: gittest.Bare(t)})
	s.Queue = push.NewQueue(s.Store, time.Minute)
	storetest.Publish(t, s, "b", "first", map[string]string{"f": ""})
	push.TookLong(s.Queue, "b")
	s.Queue.SetBatching("b", true)
	results := make([]push.Result, 5)
	var group sync.WaitGroup
	for i := range results {
		group.Go(func() {
			var err error
			if results[i], err = s.Queue.Update(t.Context(), "b", storetest.Put("m", map[string]string{fmt.Sprint(i): ""})); err != nil {
				t.Error(err)
			}
		})
	}
	hosttest.Await(t, "the queued updates", func() bool { return push.Waiting(s.Queue, "b") >= len(results) })
	s.Queue.SetBatching("b", false)
	group.Wait()
	for _, r := range results {
		if r.After != results[0].After || len(r.Commits) != 1 {
			t.Errorf("want one push for all, got the heads %s and %s", results[0].After.Revision(), r.After.Revision())
		}
	}
	storetest.Publish(t, s, "b", "last", map[string]string{"g": ""}) // waits for nobody any more
}

// A publication on heads that the store knows costs one session; when it turns out that there is nothing to do, or that it
// must not be done, the heads are read for that.
func TestUpdateOnKnownHeads(t *testing.T) {
	t.Parallel()
	remote := gittest.Bare(t)
	s, other := storetest.Open(t, gitstate.Options{RemoteURL: remote}), storetest.Open(t, gitstate.Options{RemoteURL: remote})
	storetest.Publish(t, s, "b", "m", map[string]string{"f": "0"})
	storetest.Publish(t, s, "side", "m", map[string]string{"f": "0"})
	storetest.Publish(t, other, "b", "theirs", map[string]string{"f": "1"})
	refuse := errors.New("f is 1")
	_, err := s.Queue.Update(t.Context(), "b", func(current *gitstate.Snapshot) ([]push.Change, error) {
		if data, err := current.ReadFile("f"); err != nil || string(data) != "1" {
			return nil, err // nothing to do, as far as the old head goes
		}
		return nil, refuse
	})
	if !errors.Is(err, refuse) {
		t.Errorf("error = %v, want %v", err, refuse)
	}
	storetest.Fetch(t, s, "side")
	storetest.Publish(t, other, "side", "theirs", map[string]string{"f": "2"})
	var seen []string
	if _, err := s.Queue.UpdateReading(t.Context(), "b", []string{"side"}, func(_ *gitstate.Snapshot, heads map[string]*gitstate.Snapshot) ([]push.Change, error) {
		data, err := heads["side"].ReadFile("f")
		seen = append(seen, string(data))
		return []push.Change{{Message: "ours", Edits: storetest.Edits(map[string]string{"g": string(data)})}}, err
	}); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]string{"0", "2"}, seen); diff != "" {
		t.Errorf("builds saw beside (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(map[string]string{"f": "1", "g": "2"}, storetest.Contents(t, storetest.Fetch(t, other, "b"))); diff != "" {
		t.Errorf("files (-want +got):\n%s", diff)
	}
}

// In a large tree the changes of one round share a commit, which names each of them; what fails or does not want to share
// does not disturb the others.
func TestChangesShareACommitInLargeTrees(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, gitstate.Options{RemoteURL: gittest.Bare(t)})
	many := map[string]string{}
	for i := range 3000 {
		many[fmt.Sprintf("f%04d", i)] = "0"
	}
	storetest.Publish(t, s, "b", "m", many)
	started, proceed := make(chan struct{}), make(chan struct{})
	var once sync.Once
	var all sync.WaitGroup
	update := func(message, together string, files map[string]string, fault error) *push.Result {
		out := &push.Result{}
		all.Go(func() {
			r, err := s.Queue.Update(t.Context(), "b", func(*gitstate.Snapshot) ([]push.Change, error) {
				return []push.Change{{Message: message, SharedSubject: together, Edits: storetest.Edits(files)}}, fault
			})
			if !errors.Is(err, fault) {
				t.Errorf("%s: %v", message, err)
			}
			*out = r
		})
		return out
	}
	all.Go(func() {
		if _, err := s.Queue.Update(t.Context(), "b", func(*gitstate.Snapshot) ([]push.Change, error) {
			once.Do(func() { close(started) })
			<-proceed
			return nil, nil
		}); err != nil {
			t.Error(err)
		}
	})
	<-started
	a := update("Set a", "Set %d", map[string]string{"a": "1"}, nil)
	b := update("Set b", "Set %d", map[string]string{"d/b": "1"}, nil)
	c := update("Set c", "", map[string]string{"c": "1"}, nil)
	update("Set e", "Set %d", map[string]string{"e": "1"}, errors.New("no"))
	hosttest.Await(t, "the queued updates", func() bool { return push.Waiting(s.Queue, "b") >= 4 })
	close(proceed)
	all.Wait()
	if len(a.Commits) != 1 || len(b.Commits) != 1 || len(c.Commits) != 1 || c.Commits[0] == a.Commits[0] {
		t.Fatalf("commits %v, %v, %v", a.Commits, b.Commits, c.Commits)
	}
	head := storetest.Fetch(t, s, "b")
	for path, want := range map[string]string{"a": "1", "d/b": "1", "c": "1", "f0000": "0"} {
		if data, err := head.ReadFile(path); err != nil || string(data) != want {
			t.Errorf("%s = %q, %v", path, data, err)
		}
	}
	if a.Commits[0] != b.Commits[0] { // c may have come between them
		return
	}
	shared, err := s.SourceSnapshot(t.Context(), a.Commits[0])
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(shared.Message()), "\n")
	slices.Sort(lines[2:])
	if diff := cmp.Diff([]string{"Set 2", "", "Set a", "Set b"}, lines); diff != "" {
		t.Errorf("message (-want +got):\n%s", diff)
	}
}
