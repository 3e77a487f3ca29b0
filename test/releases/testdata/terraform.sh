#!/bin/sh
# A stand-in for terraform with one variable, v, which it also outputs. $LAB/live/STATE holds the applied value, and each apply or
# destroy is appended to $LAB/effects. The file $LAB/drift makes plans find a change, and $LAB/fail makes applies fail.
# With $LAB/killed they die, and with $LAB/unsaved they leave an errored.tfstate.
# $LAB/commands lists all invocations. The one resource has the type x, or the TYPE of a state that is named NAME.TYPE.
# With $LAB/label, the resource has that label and the sensitive value "ledger", and each change is a replacement.
# With $LAB/provider, init locks a provider in the version that this file has. With $LAB/module, it installs a module from Git at the
# commit that this file has.
command=$1 data=${TF_DATA_DIR:-.terraform} changed=0
if [ "$command" = version ]; then
	echo '{"terraform_version":"1.11.0"}'
	exit
fi
echo "$command" >>"$LAB/commands"
mkdir -p "$data"
for argument; do
	case $argument in
	-backend-config=path=*) echo "${argument#*path=}" >"$data/state" ;;
	-var-file=*) sed -n 's/.*"v": *"\([^"]*\)".*/\1/p' "${argument#*=}" | awk 1 >"$data/value" ;;
	-out=*) echo plan >"${argument#*=}" ;;
	-replace=*) : >"$data/replace" ;;
	-destroy) : >"$data/destroy" ;;
	-detailed-exitcode) changed=2 ;;
	esac
done
read -r state <"$data/state"
live=$LAB/live/$state
case $state in
*.*) type=${state#*.} ;;
*) type=x ;;
esac

# Prints the planned action, or nothing.
action() {
	if [ -f "$data/destroy" ]; then
		echo delete
	elif [ -f "$data/replace" ]; then
		echo 'delete","create'
	elif [ -f "$LAB/drift" ] || ! cmp -s "$data/value" "$live"; then
		echo update
	fi
}

if [ "$command" = apply ] && [ -f "$data/destroy" ]; then
	command=destroy
fi
case $command in
init)
	echo '{"version":3,"backend":{"type":"consul","config":{"path":"'"$state"'"}}}' >"$data/terraform.tfstate"
	[ ! -f "$LAB/provider" ] || printf 'provider "registry.invalid/lab/x" {\n  version = "%s"\n}\n' "$(cat "$LAB/provider")" >.terraform.lock.hcl
	if [ -f "$LAB/module" ]; then
		mkdir -p "$data/modules/shared/.git"
		cp "$LAB/module" "$data/modules/shared/.git/HEAD"
		sed 's/^/# /' "$LAB/module" >"$data/modules/shared/main.tf"
		echo '{"Modules":[{"Key":"","Dir":"."},{"Key":"shared","Source":"git::file:///shared?ref=main","Dir":"'"$data"'/modules/shared"}]}' \
			>"$data/modules/modules.json"
	fi
	;;
plan) [ -z "$(action)" ] || exit "$changed" ;;
show)
	change=$(action | sed 's/.*/{"address":"'"$type"'.y","mode":"managed","type":"'"$type"'","name":"y","change":{"actions":["&"]}}/')
	if [ -n "$change" ] && [ -f "$LAB/label" ]; then
		read -r label <"$LAB/label"
		change='{"address":"'"$type.$label"'","mode":"managed","type":"'"$type"'",
			"change":{"actions":["delete","create"],"after":{"value":"ledger"},"after_sensitive":{"value":true}}}'
	fi
	echo '{"format_version":"1.2","resource_changes":['"$change"'],"planned_values":{"outputs":{"v":{"sensitive":false}}},
		"output_changes":{"v":{"actions":["create"],"after_unknown":true}},"configuration":{"root_module":{"outputs":{"v":{}}}}}'
	;;
apply)
	[ ! -f "$LAB/killed" ] || kill -9 $$
	[ ! -f "$LAB/unsaved" ] || echo '{"lineage":"lab","serial":2}' >errored.tfstate
	if [ -f "$LAB/fail" ] || [ -f "$LAB/unsaved" ]; then exit 1; fi
	cp "$data/value" "$live"
	echo "apply $state $(cat "$live")" >>"$LAB/effects"
	;;
destroy)
	rm -f "$live"
	echo "destroy $state" >>"$LAB/effects"
	;;
output) echo '{"v":{"sensitive":false,"type":"string","value":"'"$(cat "$live")"'"}}' ;;
state) [ ! -f "$live" ] || echo '{"lineage":"lab","serial":1,"resources":[{"type":"'"$type"'"}]}' ;;
esac
