/** Settings that tie a node to its addresses, its directories or its cluster. */
const PLACEMENT =
  /^((advertised\.)?listeners|listener\.security\.protocol\.map|(inter\.broker|controller)\.listener\.names?|early\.start\.listeners|(metadata\.|cordoned\.)?log\.dirs?|process\.roles|controller\.quorum\.(voters|bootstrap\.servers|auto\.join\.enable))$/

/** Returns the settings that also suit a node with other ports and directories. */
export const withoutPlacement = (
  settings: Iterable<readonly [string, string]>,
): Record<string, string> =>
  Object.fromEntries([...settings].filter(([name]) => !PLACEMENT.test(name)))
