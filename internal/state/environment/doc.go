// Package environment reads an environment: its configuration (Scope) and a consistent snapshot of its branches (View), including its
// producers and consumers in other environments. It refuses branches that have another use, and decides no work.
//
// A [View] is a value: a method such as Refresh or WithHolds returns a new one, so a function cannot change its caller's. These make one:
//
//   - [Repository.Read] and later [View.Refresh], for the present heads
//   - [Repository.ReadAt], for two given commits without fetching, or [Repository.ReadUnder] with rules that were read before
//   - [Repository.ReadReplay], for the base of a candidate that a gate builds again
//   - [View.After], for the state after a candidate
//
// Scope.Configuration has the run's own version of the Environment. The default and source branches can be stricter, so the policy, the
// gate and the allowed sources come from View.Rules, which is read with the view. A view from ReadAt has not consulted those branches, so
// every writer refuses it.
package environment
