// Package selection decides which Units belong to a request. It reads no branch and changes nothing.
//
// A selection starts with the Units that the user names, and grows along the edges of a Graph: to producers, consumers, tests or the
// other Units of a Stack. Each operation has one method in operations.go, which lists its steps. The Result says why each Unit was
// added. Exclusions are the opposite: the services that a request leaves out, each with its cause.
//
// The package also defines a [Service]. A view copies the declared services of its policy into its state, so every Graph of that state has
// the same services. When a gate replays a candidate, the declarations come from its record. Code without a Graph calls State.ServiceUnits.
//
// These are the methods of [Graph]:
//
//   - Converge adds the Bound producers, the missing ones and those of Artifacts.
//   - Promotion adds those producers and the Bound tests for a release, missing producers for a setting, and neither for a hotfix. All add
//     the readers of a renamed Unit, and the rest of a Stack that gains or loses Units.
//   - Rollback adds the Bound consumers.
//   - WithOwnArtifacts adds the producers of Artifacts that only the selection reads, for rollbacks and hotfixes.
//   - Deployment adds consumers, for --converge.
//   - Lift is the Line of the named Units, for --lift-hold.
//   - Waiting adds the pending changes that stay behind with left-out services.
//
// Add a rule as a step or an option of one of them, with a row in its table test.
package selection
