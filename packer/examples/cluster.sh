#!/usr/bin/env bash
# What Terraform cannot do for the cluster whose state is in the current folder. docs/terraform.md explains each.
set -euo pipefail
export AWS_PAGER='' AWS_DEFAULT_OUTPUT=text

usage='usage: cluster.sh hosts|wait|stop|start|refresh|speed|volumes|copy-backups|remove
       cluster.sh sql USER [ARGUMENT...]
  hosts         print the instance ids
  wait          wait until all hosts are in service
  sql           run your mariadb, mysql or psql on the primary, as a declared user
  stop          stop all hosts, and keep the group from replacing them
  start         start them again
  refresh       replace all hosts, one at a time, with new ones of the launch template
  speed         give the volumes of the running hosts the throughput and operations of the launch template
  volumes       list the data volumes whose instances are gone
  copy-backups  replicate the backups that the copy of the bucket lacks
  remove        delete the cluster with all data and backups; asks first'

fail() {
  echo "cluster.sh: $1" >&2
  exit "${2:-1}"
}

group() { aws autoscaling describe-auto-scaling-groups --auto-scaling-group-names "$name" --query "AutoScalingGroups[]$1"; }

processes() {
  aws autoscaling "$1-processes" --auto-scaling-group-name "$name" --scaling-processes HealthCheck ReplaceUnhealthy InstanceRefresh
}

volumes() { aws ec2 describe-volumes --filters "Name=tag:hostkeel:group,Values=$name" --query "Volumes$1"; }

# A name alone proves nothing: an apply may have failed because another cluster has it.
owns() { grep -q "\.$1\$" <<<"$resources"; }

in_service() {
  local counts desired all serving
  counts=$(group ".[DesiredCapacity, length(Instances), length(Instances[?LifecycleState=='InService'])]") || exit
  [[ -n $counts ]] || fail "there is no group $name. Create it: terraform apply"
  read -r desired all serving <<<"$counts"
  echo "$name: $serving of $((all > desired ? all : desired)) hosts are in service"
  ((serving == desired && all == desired))
}

# The roll has suspended the group's processes, and resumes them itself.
refuse_during_roll() {
  local roll
  roll=$(group ".Tags[] | [?Key=='hostkeel:roll'].Key")
  [[ -z $roll ]] || fail "an image is being rolled out to $name. Let that end, or finish it: agent fleet image --group $name" 4
}

do_hosts() { group '.Instances[].[InstanceId]'; }

do_volumes() { volumes "[?State=='available'].[VolumeId, AvailabilityZone, Size, CreateTime]"; }

do_wait() {
  until in_service; do
    if ((SECONDS > 1200)); then
      aws autoscaling describe-scaling-activities --auto-scaling-group-name "$name" --max-items 5 \
        --query 'Activities[].[StatusCode, Description, StatusMessage]'
      fail "not ready after 20 minutes. The hosts keep trying. Wait again, or run: agent status --group $name" 75
    fi
    sleep 20
  done
}

# The empty word stands for the service, so that the client's first argument is not taken for one.
do_sql() {
  local agent
  agent=$(PATH=$PATH:$(dirname "$0")/../../dist command -v agent) || fail 'sql needs the command agent. Build it: npm run build' 69
  exec "$agent" sql --group "$name" --region "$AWS_REGION" "--user=$1" -- '' "${@:2}"
}

do_stop() {
  refuse_during_roll
  in_service || fail "a host is joining or leaving, and would be terminated when its hook times out. First run: $0 wait" 4
  processes suspend
  do_hosts | xargs aws ec2 stop-instances --query 'StoppingInstances[].[InstanceId, CurrentState.Name]' --instance-ids
  do_hosts | xargs aws ec2 wait instance-stopped --instance-ids
  echo "$name is stopped. Start it with: $0 start"
}

do_start() {
  do_hosts | xargs aws ec2 start-instances --query 'StartingInstances[].[InstanceId, CurrentState.Name]' --instance-ids
  do_hosts | xargs aws ec2 wait instance-status-ok --instance-ids
  group ".Instances[] | [?HealthStatus!='Healthy'].[InstanceId]" |
    xargs -r -n 1 aws autoscaling set-instance-health --health-status Healthy --instance-id
  # A roll that was interrupted goes on with its own suspension.
  refuse_during_roll
  processes resume
  echo "$name runs, and its group replaces failed hosts again"
}

do_refresh() {
  refuse_during_roll
  aws autoscaling start-instance-refresh --auto-scaling-group-name "$name" --query InstanceRefreshId \
    --preferences MinHealthyPercentage=100,MaxHealthyPercentage=110,InstanceWarmup=300,ScaleInProtectedInstances=Refresh,SkipMatching=false >/dev/null
  echo "the hosts of $name are being replaced. Follow it with: agent status --group $name --watch"
}

# EBS changes a volume while it is in use. It allows four changes in 24 hours, so one that is as wanted is left alone.
do_speed() {
  local template version hosts devices device throughput iops found volume has_throughput has_iops failed=
  read -r template version < <(group '.LaunchTemplate.[LaunchTemplateId, Version]')
  hosts=$(do_hosts | paste -sd , -)
  # shellcheck disable=SC2016 # The backticks are JMESPath's.
  devices=$(aws ec2 describe-launch-template-versions --launch-template-id "$template" --versions "$version" \
    --query 'LaunchTemplateVersions[].LaunchTemplateData.BlockDeviceMappings[].[DeviceName, Ebs.Throughput || `125`, Ebs.Iops || `3000`]')
  while read -r device throughput iops; do
    found=$(aws ec2 describe-volumes --filters "Name=attachment.instance-id,Values=$hosts" "Name=attachment.device,Values=$device" \
      --query 'Volumes[].[VolumeId, Throughput, Iops]')
    while read -r volume has_throughput has_iops; do
      [[ -n $volume ]] || continue
      if [[ $has_throughput == "$throughput" && $has_iops == "$iops" ]]; then
        echo "$volume ($device) has $throughput MiB/s and $iops operations a second"
      elif aws ec2 modify-volume --volume-id "$volume" --throughput "$throughput" --iops "$iops" >/dev/null; then
        echo "$volume ($device) is changed to $throughput MiB/s and $iops operations a second"
      else
        failed="$failed $volume"
      fi
    done <<<"$found"
  done <<<"$devices"
  [[ -z $failed ]] || fail "EBS has not changed$failed. If an earlier change is not complete, run this again later" 75
}

do_copy-backups() {
  local bucket role job
  owns 'aws_s3_bucket_replication_configuration.copy\[0\]' || fail "$name has no copy of its bucket. Set backup_copy, then: terraform apply" 78
  bucket=$("$terraform" output -raw bucket)
  role=$(aws s3api get-bucket-replication --bucket "$bucket" --query ReplicationConfiguration.Role)
  job=$(aws s3control create-job --account-id "$account" --role-arn "$role" --priority 1 --no-confirmation-required --query JobId \
    --operation '{"S3ReplicateObject": {}}' --report Enabled=false --manifest-generator \
    "{\"S3JobManifestGenerator\": {\"SourceBucket\": \"${role%%:iam:*}:s3:::$bucket\", \"EnableManifestOutput\": false,
      \"Filter\": {\"EligibleForReplication\": true, \"ObjectReplicationStatuses\": [\"NONE\", \"FAILED\"]}}}")
  echo "S3 replicates what the copy lacks. Follow it with: aws s3control describe-job --region $AWS_REGION --account-id $account --job-id $job"
}

# await_none WHAT COMMAND...: until the command prints nothing.
await_none() {
  local left end=$((SECONDS + 1800))
  while true; do
    left=$("${@:2}")
    [[ -n $left ]] || return 0
    ((SECONDS < end)) || fail "$1 after 30 minutes: $left. Run this again when that has changed" 75
    echo "$1: $left"
    sleep 15
  done
}

remove_hosts() {
  group ' | [?!Status].AutoScalingGroupName' | xargs -r aws autoscaling delete-auto-scaling-group --force-delete --auto-scaling-group-name
  await_none 'the group is still there' group .AutoScalingGroupName
  await_none 'volumes are still attached' volumes "[?State=='in-use'].VolumeId"
  volumes "[?State=='available'].VolumeId" | xargs -r -t -n 1 aws ec2 delete-volume --volume-id
  aws ssm get-parameters-by-path --path "/hostkeel/$name" --recursive --query 'Parameters[].Name' |
    xargs -r -n 10 aws ssm delete-parameters --names
}

# `aws s3 rm` would only add delete markers.
empty_bucket() {
  local page errors
  while true; do
    page=$(aws s3api list-object-versions --bucket "$1" --no-paginate --max-keys 250 --output json \
      --query '{Objects: [Versions, DeleteMarkers][].{Key: Key, VersionId: VersionId}}')
    [[ $page == *VersionId* ]] || return 0
    errors=$(aws s3api delete-objects --bucket "$1" --delete "$page" --query 'Errors[0].Message')
    [[ $errors == None ]] || fail "$1 cannot be emptied: $errors. Lift its Object Lock or its policy, and run this again"
  done
}

do_remove() {
  local answer bucket
  echo "This deletes $name in $AWS_REGION of account $account, with all its data, kept volumes and backups. Type its name:"
  read -r answer || true
  [[ $answer == "$name" ]] || fail "that is not \"$name\". Nothing was deleted" 4
  if owns aws_autoscaling_group.this; then remove_hosts; fi
  if owns aws_s3_bucket.backups && bucket=$("$terraform" output -raw bucket); then empty_bucket "$bucket"; fi
  if grep -qx terraform_data.guard <<<"$resources"; then "$terraform" state rm terraform_data.guard; fi
  "$terraform" destroy || fail 'the data is gone, but some resources remain. Remove them with: terraform destroy'
}

if [[ ${1:-} == --help ]]; then echo "$usage" && exit; fi
case ${1:-} in
  sql) [[ ${2:--} != -* ]] ;;
  *) (($# == 1)) && declare -F "do_$1" >/dev/null ;;
esac || fail "$usage" 64
terraform=$(command -v terraform || command -v tofu) || fail 'install Terraform or OpenTofu' 69

cluster=$("$terraform" output -raw cluster) || true
[[ $cluster =~ ^[0-9]+/[a-z0-9-]+/[a-z0-9-]+$ ]] || fail "$PWD has no state of a cluster. Go to the folder in which you ran terraform apply" 78
IFS=/ read -r account AWS_REGION name <<<"$cluster"
export AWS_REGION
caller=$(aws sts get-caller-identity --query Account)
[[ $caller == "$account" ]] || fail "$name is in account $account, and your credentials are for $caller. Set AWS_PROFILE" 4
resources=$("$terraform" state list)
[[ $1 == remove ]] || owns aws_autoscaling_group.this || fail "this state has no group $name. Create it: terraform apply" 78
"do_$1" "${@:2}"
