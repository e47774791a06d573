import {
  array,
  groupId,
  type Infer,
  int16,
  int32,
  request,
  response,
  string,
} from '../codec/index.ts'

export const DeleteGroupsRequest = request('DeleteGroups', '0-3', '2+', () => ({
  groupsNames: array(groupId),
}))
export type DeleteGroupsRequest = Infer<typeof DeleteGroupsRequest>

export const DeleteGroupsResponse = response('DeleteGroups', '0-3', '2+', () => ({
  throttleTimeMs: int32.default(0),
  results: array({
    groupId: groupId,
    errorCode: int16,
    errorMessage: string.in('3+').nullable.ignorable.default(null),
  }),
}))
export type DeleteGroupsResponse = Infer<typeof DeleteGroupsResponse>
