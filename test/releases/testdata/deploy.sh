#!/bin/sh
# The apply command of the Units in project.sh. It writes the file "version" and its arguments to $LAB/live/ENVIRONMENT-DIRECTORY,
# and appends them to $LAB/effects. A database is replaced by each change of its version, so its output "server" never has an earlier
# value again. With --destroy it is the destroy command.
set -eu
live=$LAB/live/$GITOPSCTR_ENVIRONMENT-${PWD##*/}
if [ "${1:-}" = --destroy ]; then
	rm "$live"
	echo "$GITOPSCTR_ENVIRONMENT $GITOPSCTR_UNIT destroyed" >>"$LAB/effects"
	exit
fi

read -r version <version
server=0
case $PWD in
*-db)
	deployed=none
	[ ! -f "$live" ] || read -r deployed server <"$live"
	server=${server#server=}
	[ "$deployed" = "$version" ] || server=$((server + 1))
	set -- "server=$server"
	;;
esac
echo "$version" "$@" >"$live"
echo "$GITOPSCTR_ENVIRONMENT $GITOPSCTR_UNIT $version" "$@" >>"$LAB/effects"
printf '{"version": "%s", "server": "%s"}' "$version" "$server" >"$GITOPSCTR_OUTPUTS"
