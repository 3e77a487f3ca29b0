#!/bin/sh
# Removes package management, Perl, Git's servers and documentation from the image. It keeps the copyright files, and dpkg's records of the
# remaining packages, which vulnerability scanners and the SBOM read.
# The Dockerfile copies the result into a new stage, so the files are in no layer.
set -eu

cd /usr/lib/git-core
rm -f git git-daemon git-http-backend git-http-fetch git-http-push git-imap-send git-shell scalar /usr/bin/git-shell /usr/bin/scalar
rm -f /usr/lib/openssh/ssh-keysign /usr/lib/openssh/ssh-pkcs11-helper /usr/lib/openssh/ssh-sk-helper # for keys of hosts and of hardware
ln -s /usr/bin/git git

packages=$(dpkg-query --show --showformat '${Package} ' \
    adduser apt debconf debian-archive-keyring dpkg liberror-perl 'libapt-pkg*' 'libdb5*' 'libperl5*' 'libstdc++6*' login mount openssl passwd \
    perl perl-base 'perl-modules-*' sqv util-linux 2>/dev/null || true) # not every release has all of them
# shellcheck disable=SC2086 # one word a package
dpkg-query --listfiles $packages | sort -u | while read -r file; do
    if [ -f "$file" ] || [ -L "$file" ]; then
        echo "$file"
    fi
done >/removed
xargs rm -f </removed
rm -rf /removed /var/lib/apt /var/cache/* /usr/share/debconf /usr/share/locale /usr/share/man /usr/share/perl* \
    /usr/lib/*-linux-gnu/gconv /usr/lib/*-linux-gnu/perl*

# Remove unused libraries. All parts of the C library stay, because downloaded programs, such as providers that were built with cgo, link
# to libpthread, libdl and librt. It loads libgcc_s at run time.
find /usr/bin /usr/sbin /usr/lib/git-core /usr/lib/openssh -type f -perm /100 -exec ldd {} + 2>/dev/null |
    sed -n 's/.*=> \(\/[^ ]*\) .*/\1/p' | sort -u | xargs readlink -f >/needed
grep -h -e '-linux-gnu/[^/]*\.so' /var/lib/dpkg/info/libc6:*.list | xargs readlink -f >>/needed
find /usr/lib/*-linux-gnu -maxdepth 1 -name '*.so*' ! -name 'libgcc_s*' | while read -r file; do
    grep -qxF "$(readlink -f "$file")" /needed || echo "$file"
done >/unneeded
xargs rm -f </unneeded
rm -rf /needed /unneeded /usr/lib/*-linux-gnu/security /usr/share/bash-completion /usr/share/zsh
find /usr/share/doc -type f ! -name copyright -delete

# has_files LIST: a package remains while it has a file besides its documentation.
has_files() {
    grep -Ev '^/usr/share/(doc|lintian)/' "$1" | while read -r file; do
        [ ! -f "$file" ] || echo "$file"
    done | grep -q .
}

cd /var/lib/dpkg
find . -type f ! -name status ! -name '*.list' ! -name '*.md5sums' -delete
for list in info/*.list; do
    has_files "$list" && continue
    package=$(basename "$list" .list)
    sed -i "/^Package: ${package%:*}\$/,/^\$/d" status
    rm -f "$list" "info/$package.md5sums"
done
