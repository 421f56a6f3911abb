/** The least-privilege IAM policy for the fleet commands. Pure. */
import { fleetActions, pluginActions } from '../../providers/aws/actions.ts';
import { partitionOf } from '../../providers/aws/partition.ts';
import { groupTag } from '../hosts.ts';

export interface FleetPolicyRequest {
  readonly region: string | undefined;
  /** Commands may be sent only to instances with these tags. */
  readonly tags: readonly (readonly [key: string, values: readonly string[]])[];
  readonly bucket: { readonly name: string; readonly folder: string } | undefined;
  /** The Auto Scaling groups whose hosts may be given a new image. */
  readonly groups?: readonly string[];
}

export const forwardingDocuments = {
  loopback: 'AWS-StartPortForwardingSession',
  address: 'AWS-StartPortForwardingSessionToRemoteHost',
} as const;

/** SSM tags each session with the id of its caller. A session's name begins with that id only for some kinds of callers. */
const startedByCaller = { StringLike: { 'ssm:resourceTag/aws:ssmmessages:session-id': '${aws:userid}*' } };

export const fleetPolicy = ({ region = '*', tags, bucket, groups = [] }: FleetPolicyRequest) => {
  const arn = `arn:${partitionOf(region).name}`;
  const allow = (Sid: string, Action: readonly string[], Resource: string | readonly string[]) => ({
    Sid,
    Effect: 'Allow',
    Action,
    Resource,
  });
  const StringLike = Object.fromEntries(tags.map(([key, values]) => [`ssm:resourceTag/${key}`, values]));
  const sessions = `${arn}:ssm:${region}:*:session/*`;
  const documents = Object.values(forwardingDocuments).map(
    (name) => `${arn}:ssm:${region}:*:document/${name}`,
  );
  const rolling = [
    allow('LookAtRolls', fleetActions.rollReads, '*'),
    allow(
      'HoldGroups',
      fleetActions.holdGroup,
      groups.map((name) => `${arn}:autoscaling:${region}:*:autoScalingGroup:*:autoScalingGroupName/${name}`),
    ),
    {
      ...allow('ReplaceRoots', fleetActions.replaceRoot, `${arn}:ec2:${region}:*:instance/*`),
      Condition: { StringEquals: { [`aws:ResourceTag/${groupTag}`]: groups } },
    },
    // The same call names these, which have no such tag.
    allow('MakeRoots', fleetActions.replaceRoot, [
      `${arn}:ec2:${region}::image/*`,
      `${arn}:ec2:${region}:*:replace-root-volume-task/*`,
      `${arn}:ec2:${region}:*:volume/*`,
    ]),
  ];
  return {
    Version: '2012-10-17',
    Statement: [
      // AWS has no resource-level permissions for these.
      allow('LookAndCancel', fleetActions.anywhere, '*'),
      // A condition on tags would not hold for the document, so it has a statement of its own.
      allow('RunShellScripts', fleetActions.send, `${arn}:ssm:${region}::document/AWS-RunShellScript`),
      allow('ForwardPorts', fleetActions.forward, documents),
      {
        ...allow(
          'OnInstances',
          [...fleetActions.send, ...fleetActions.forward],
          `${arn}:ec2:${region}:*:instance/*`,
        ),
        ...(tags.length > 0 && { Condition: { StringLike } }),
      },
      {
        ...allow('OwnSessions', [...fleetActions.ownSessions, pluginActions.resume], sessions),
        Condition: startedByCaller,
      },
      // It also needs the session's token.
      allow('CarrySessions', [pluginActions.carry], sessions),
      ...(bucket === undefined
        ? []
        : [allow('CarryFiles', fleetActions.bucket, `${arn}:s3:::${bucket.name}/${bucket.folder}/*`)]),
      ...(groups.length === 0 ? [] : rolling),
    ],
  };
};
