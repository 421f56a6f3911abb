/** Where restored data stands, as a server has to be told that goes on from it. */
export interface Standing {
  readonly position: string;
  /** What the server whose backup it was had of each server before, and what the data has at most. MySQL's position says that itself. */
  readonly before: string;
  readonly after: string;
}
