/** Single MySQL servers that are cloned from a bucket: a masked one, and a recovery from an incomplete copy. Each test builds on the one before. */
import { singleClones } from '../../support/mysql/clones.ts';

singleClones('mysql', 1);
