/** What an agent publishes about Orchestrator's right to change read_only on its server. Pure. */

import * as z from 'zod';
import { declareReport, type Reporter } from '../../model/report.ts';
import { serverReport } from './server-report.ts';

export const arbiterRightReport = declareReport("Orchestrator's right to change read_only", {
  arbiterRight: z
    .enum(['gone', 'held', 'unknown'])
    .describe('`gone` if neither its account nor one of its sessions has that right on this server'),
});

/** An agent of 0.6.0 publishes a server, and nothing of the right. It grants the right again once it has the primary. */
export const grantsRight = (status: Reporter, service: string): boolean =>
  serverReport.anyAge(status, service).server !== undefined &&
  arbiterRightReport.anyAge(status, service).arbiterRight === undefined;
