// Package history answers what an environment has run, and how it went. It only reads the desired and the observed branch, and knows
// neither authored documents nor the operation that asks.
//
// Two separate facts describe a [Version] of a Unit. It has passed if an observed commit has the [Evidence] for it. It is withdrawn if
// a rollback or a revert has since returned the Unit to an earlier version. A [Comparer] decides whether two versions are the same.
//
// A [History] answers for single Units and commits. A [Walk] goes back through whole states, and groups them into [Release] values.
//
// Each question has one answer:
//
//   - Which releases did these Units have? [Walk.Releases], newest first and lazily, and [Walk.Previous].
//   - Which version runs, and which comes next? [History.Running] and [Next].
//   - Is it the same version? [Comparer.Same].
//   - Did it pass? [History.Passed] for a version, [History.Prove] for a desired commit, and [Walk.Undeployed] during a walk.
//   - Did its last run fail, at any step? [History.Failed].
//   - Has its release failed? [History.RepeatsFailure] for the desired version, and [History.BeganRelease] for any since the Receipt.
//   - Has its promotion ended before it ran? [History.Unfinished].
//   - Was it withdrawn? [History.Standing] for a version, [History.WithdrawnSince] for a plan, and [Walk.RolledBack] and [Walk.Reverted]
//     during a walk.
//   - What did it change, and what became of it? [Walk.ChangeOf] and [Walk.Outcomes].
//   - Would it come back? [History.Returning].
//   - Is a hotfix still blocked? [History.BlockedHotfix].
//
// Callers differ in two named options. [Evidence] is the record that the observed branch must have, and [Identity] selects the parts of a
// version that are compared. Add a rule there, with a row in the table tests, which build their histories in memory.
package history
