#!/usr/bin/env bash
# Takes a copy of the backups back to a moment, after its origin has deleted or overwritten them. docs/terraform.md explains it.
set -euo pipefail
export AWS_PAGER='' AWS_DEFAULT_OUTPUT=text

fail() {
  echo "undo.sh: $1" >&2
  exit "${2:-1}"
}

[[ $# == 2 && $2 =~ ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}$ ]] ||
  fail 'usage: undo.sh BUCKET 2026-12-24T08:15:00, with a time in UTC' 64
bucket=$1 moment=$2

# The moment's own second is kept: "~" sorts behind all that may follow it in a time. The origin has chosen the keys, so they
# come encoded: a line break in one must not name another version.
later() {
  aws s3api list-object-versions --bucket "$bucket" --encoding-type url \
    --query "$1[?to_string(LastModified) > '$moment~'].[VersionId, Key]" | sed '/^None$/d; /%00/d'
}
count() { grep -c . <<<"$1" || true; }

versions=$(later Versions)
markers=$(later DeleteMarkers)
[[ -n $versions$markers ]] || { echo "$bucket has not changed since $moment" && exit; }
echo "This undoes $(count "$markers") deletions in $bucket, and deletes for good the $(count "$versions") versions written after $moment UTC. Type the bucket's name:"
read -r answer || true
[[ $answer == "$bucket" ]] || fail "that is not \"$bucket\". Nothing was changed" 4

while IFS=$'\t' read -r version key; do
  key=${key//+/ }
  [[ -z $key ]] || printf -- '--version-id=%s\0--key=%b\0' "$version" "${key//%/\\x}"
done <<<"$markers"$'\n'"$versions" | xargs -0 -r -n 2 -P 8 aws s3api delete-object --bucket "$bucket" >/dev/null
echo "$bucket is as it was at $moment UTC"
