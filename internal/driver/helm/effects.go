package helm

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/deployers"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/judge"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/transcript"
)

// An effect is the change that a step makes to one object. It has up to three states of the object: next, stored and live.
//
// Normally the change is the difference between the stored manifest and the next one. That does not depend on the server's
// defaults, so a plan and its apply find the same change. If the object has drifted, or the release does not have it yet, the
// change is instead the difference between the live object and the result of a dry run.
type effect struct {
	diff.Change
	// next is the new manifest, and stored is the manifest in the deployed revision. Either may be nil.
	next, stored *object
	// storedHook is set in place of stored for a hook that the deployed revision has for the same step, possibly under another name.
	storedHook *object
	// live is the object in the cluster. It is nil if the object does not exist or was not read.
	live *unstructured.Unstructured
	// sensitive lists the fields that depend on a secret in any of these states.
	sensitive []string
	// shared marks an object that Helm applies without owning it: the namespace, or a definition from crds/.
	shared bool
	// foreign marks an existing object that does not belong to the release yet.
	foreign bool
	// wasHook marks such an object if a hook of this release has created it.
	wasHook bool
	// formerOwner is set for such an object if it has the annotations of another release.
	formerOwner deployers.Owner
	// conflict is the error of an apply that does not force conflicts.
	conflict error
	// left marks an object that belongs to another release or Unit now, so that the step neither writes nor deletes it.
	left bool
	// indirect marks the deletion of an object with data that a hook's policy or a controller carries out.
	indirect bool
	// deferred marks an object that an earlier step has removed from the release, but kept for a Job.
	deferred bool
	// finishedJob marks a Job that has deleted itself. That is no drift, but Helm creates it again with the repair of any other object.
	finishedJob bool
	// clash is set if the manifest cannot be merged with some fields of other managers.
	clash *managed.Clash
	// tried is the write with the objection to it. Only a plan sets it.
	tried judge.Write
	// unadopted are the GitOps tools that keep fields of the object although its manifest has them.
	unadopted []string
	// edits are the warnings about the manual edits that the step leaves in the object.
	edits []string
}

// A comparer finds the effects of a step before it runs. It compares three states of each object: the manifest that the step would
// apply, the manifest in Helm's deployed revision, and the live object. It only reads and sends dry runs.
type comparer struct {
	*liveRelease
	intent    *intent
	parser    *parser
	out       *transcript.Transcript
	neighbors *neighbors
	judge     judge.Judge
	// rolledBack is set while the Unit deploys a rollback.
	rolledBack bool
	// preserves is set in a run that repairs drift.
	preserves bool
	// force is set if the Unit overrides conflicts with other field managers.
	force bool
	// existing is set for a deployment that expects a running application.
	existing bool
}

// findEffects compares the objects of the intent with the release and with the cluster, and sets its effects and conflicts.
func (c *comparer) findEffects(ctx context.Context) error {
	all, err := c.candidates()
	if err != nil {
		return err
	}
	if all, err = c.withDeferred(ctx, all); err != nil {
		return err
	}
	if c.cluster != nil {
		err = cluster.Each(ctx, all, func(e *effect) (err error) {
			if c.needsLiveState(e) {
				if e.live, err = c.cluster.Get(ctx, e.ID); err != nil {
					return err
				}
			}
			return c.compare(ctx, e)
		})
	} else {
		for _, e := range all {
			e.compareManifests()
		}
	}
	if err == nil {
		c.keepConvertedHooks(all)
		c.keepRestoredHooks(all)
		c.intent.writer.spared = append(c.intent.writer.spared, unownedObjects(all)...)
		all, err = c.withLosses(ctx, all)
	}
	c.intent.effects = nil
	c.intent.running = nil
	c.intent.unready = nil
	c.intent.conflicts = nil
	c.intent.unadopted = managed.Unadopted{}
	var conflicts []error
	for _, e := range all {
		mayChange := e.After != nil && len(e.next.unknown) > 0 // it has a field whose value is known only at the apply
		isApplied := e.next != nil && !e.shared && !e.left
		// A server-side apply may refuse an unchanged manifest that a client-side one has tolerated, so that needs a dry run too.
		mayBeRefused := c.intent.writer.switches() && isApplied
		if e.Action != diff.None || mayChange || mayBeRefused {
			c.intent.effects = append(c.intent.effects, *e)
		}
		if e.live != nil && e.next != nil && e.next.hook == "" {
			c.intent.running = append(c.intent.running, e.live)
		}
		if c.spec.Wait && e.staysUnready() {
			c.intent.unready = append(c.intent.unready, e.ID)
		}
		if e.left {
			c.intent.writer.left[e.Key()] = true
		}
		if e.clash != nil {
			c.intent.writer.clashing[e.Key()] = e.clash.Fields
		}
		conflicts = append(conflicts, e.conflict)
		c.intent.unadopted.Add(e.ID, e.unadopted)
		c.out.WarnAll(e.edits...)
	}
	if !slices.ContainsFunc(c.intent.effects, func(e effect) bool { return !e.finishedJob }) {
		c.intent.effects = nil
	}
	if !c.intent.idle() {
		c.intent.conflicts = cluster.Join(conflicts)
	}
	c.noteJobs(ctx)
	c.findLeftoverHooks(ctx)
	return err
}

// candidates returns an effect, still without an action, for every object that the step may touch.
func (c *comparer) candidates() ([]*effect, error) {
	var all []*effect
	add := func(objects []object, shared bool) {
		for _, obj := range objects {
			all = append(all, &effect{Change: diff.Change{ID: obj.ID}, next: &obj, shared: shared, sensitive: obj.sensitive})
		}
	}
	if c.intent.step == install && c.spec.CreateNamespace {
		namespace, err := c.parser.objectsOf("{apiVersion: v1, kind: Namespace, metadata: {name: '" + c.spec.Namespace + "'}}")
		if err != nil {
			return nil, err
		}
		add(namespace, true)
	}
	add(c.definitions(), true)
	add(c.intent.rendering.objects, false)
	add(c.intent.rendering.hooksOf(c.intent.step), false)
	return c.addStoredObjects(all)
}

// addStoredObjects completes the effects with Helm's stored revisions, from the oldest to the newest.
//
// It gives each effect its manifest in the deployed revision, and the sensitive fields of all revisions. If a revision whose
// objects may still exist has an object that the step lacks, it appends an effect without a next manifest, which stands for a
// removal.
func (c *comparer) addStoredObjects(all []*effect) ([]*effect, error) {
	byKey := map[manifest.Key]*effect{}
	for _, e := range all {
		if e.next.hook == "" {
			byKey[e.next.Key()] = e
		}
	}
	for _, revision := range slices.Backward(c.history.traceable()) {
		stored, err := c.parser.read(revision)
		if err != nil {
			return nil, err
		}
		mayExist := slices.Contains(c.history.live(), revision)
		current := revision == c.history.current()
		c.intent.writer.remember(stored.objects, current)
		if current {
			pairHooks(all, stored.hooksOf(c.intent.step))
		} else if mayExist && c.intent.step == rollback {
			pairOverwrittenSettings(all, stored)
		}
		for _, obj := range stored.objects {
			e := byKey[obj.Key()]
			if e == nil && !mayExist {
				continue
			}
			if e == nil {
				e = &effect{Change: diff.Change{ID: obj.ID}}
				all = append(all, e)
				byKey[obj.Key()] = e
			}
			e.sensitive = slices.Concat(e.sensitive, obj.sensitive)
			if e.next == nil {
				e.Before = obj.Body()
			}
			if current {
				e.stored = &obj
			}
		}
	}
	return all, nil
}

// compareManifests sets the change from the stored manifest to the next one.
func (e *effect) compareManifests() {
	switch {
	case e.next == nil:
		e.remove(e.Before, upgrade)
	case e.stored == nil:
		e.Change = diff.Between(e.ID, nil, e.next.Body())
		if e.next.hook != "" {
			e.Hook = true
			e.Notes = []string{e.next.hook + " hook"}
		}
	case e.stored.Content != e.next.Content || len(e.next.unknown) > 0:
		e.Change = diff.Between(e.ID, e.stored.Body(), e.next.Body())
	}
}

// compare sets the action and the notes of an effect, after e.live has been read from the cluster.
func (c *comparer) compare(ctx context.Context, e *effect) error {
	switch {
	case e.next == nil:
		return c.compareRemoval(ctx, e)
	case e.next.hook != "":
		e.compareHook()
		return nil
	case e.live == nil:
		e.Change = diff.Between(e.ID, nil, e.next.Body())
		if c.intent.step == restore && manifest.SelfDeleting(e.next.Content) {
			e.finishedJob = true
			e.Notes = append(e.Notes, "finished earlier, and runs again")
		}
		return nil
	case e.shared && (e.IsNamespace() || !c.replacesDefinition(e)):
		return nil // it exists and stays as it is
	}
	if err := c.checkOwner(ctx, e); err != nil || e.left {
		return err
	}
	w := c.prepare(ctx, e, e.next)
	if !e.shared {
		e.unadopted = w.takeover.UnadoptedTools(w.body, e.live)
	}
	if e.clash = c.findClash(ctx, e, w); e.clash != nil {
		w.takeover = w.takeover.With(e.clash)
	}
	e.edits = w.takeover.EditWarnings(e.next.Body(), w.original, e.live, c.spec.Cluster.KubeContext)
	keepsSize := w.keptSize != ""
	if keepsSize {
		c.out.Warn("%s", w.keptSize)
	}
	isNewToRelease := e.stored == nil
	takesFields := len(w.takeover.Adoption.Tools()) > 0 || e.clash != nil || w.takeover.Resumes
	dependsOnLiveObject := isNewToRelease || takesFields || keepsSize
	if dependsOnLiveObject || c.drifted(ctx, e) {
		c.compareLive(ctx, e, w)
	} else {
		e.compareManifests()
		c.findConflicts(ctx, e, w)
	}
	if e.Action != diff.None {
		e.NoteResolved(w.Ceded, w.takeover.Undone)
	}
	return ctx.Err()
}
