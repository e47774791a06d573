/** Thrown instead of returning a list that lacks some of the requested items. */
export class IncompleteResultError extends RangeError {}
