/** Everything that tests, demo and command line use of the bed. */
export { withAgent, withPackage, withPrograms } from './agent-layer.ts';
export { attachBed, createBed, withBed } from './bed.ts';
export { cached, shortHash } from './cache.ts';
export { type Distribution, distributions } from './distributions.ts';
export {
  baseImage,
  mariadbImage,
  mysqlImage,
  mysqlServerImage,
  packageFiles,
  securityUpdates,
  sidImage,
  withPackages,
} from './image.ts';
export { withLock } from './lock.ts';
export { cacheRoot } from './paths.ts';
export { step } from './progress.ts';
export { withRepository } from './repository.ts';
export { alone, sweepBed, sweepLeftovers } from './sweep.ts';
export { ensureBedTools } from './tools.ts';
export type * from './types.ts';
