/** Re-exports the EC2 commands for volumes, which most hosts never load. Loaded only by `import()`. */
export { DescribeVolumesCommand, ModifyVolumeCommand, type Volume } from '@aws-sdk/client-ec2';
