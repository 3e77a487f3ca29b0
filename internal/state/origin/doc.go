// Package origin says where each desired Unit of an environment comes from, and what may change it. It builds and publishes
// nothing.
//
// A Unit's origin is the commits of its document and its files, the promotion that supplied its values, its references and its
// holds. It changes only if a request includes the Unit: a run without documents, and a promotion or rollback of other services,
// leave it as it is. These facts are spread over several files of the desired and the hold branch, and older releases wrote fewer
// of them. This package reads them in one place, so that all operations apply the same rules.
//
// Three terms describe a Unit under a hold:
//   - It is restored if a rollback covered it, even if it already had the earlier document.
//   - It is rolled back if that rollback changed its document.
//   - It is frozen if it is rolled back or under a manual hold. Documents may then not change it.
//
// For example, "promote --service orders" builds the Units of orders from the promoted commits, and every other Unit from its origin.
// Callers ask four questions:
//
//   - Hold: may documents change the Unit? The builder asks.
//   - Link: is a value live or pinned? The builder and status ask.
//   - Restoring: is this run the Unit's rollback? The review asks.
//   - Of: which commits does the Unit have? A promotion asks.
//
// Add a rule about frozen Units or their values here, with a row in the table tests. A hold is never anything else: a lease locks a Unit,
// and unsaved state blocks it until it is recovered.
package origin
