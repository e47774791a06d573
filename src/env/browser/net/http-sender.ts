import type * as Node from '../../net/http-sender.ts'
import { unavailable } from '../unavailable.ts'

export const httpSender: typeof Node.httpSender = () => unavailable('Connecting to another host')
