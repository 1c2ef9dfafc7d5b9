// Loaded before store.mjs. The node n2 then refuses every read, and logs why. All nodes log another warning.
import { Server } from 'node:http';

const { emit } = Server.prototype;
Server.prototype.emit = function (event, request, answer, ...more) {
  if (event === 'request') console.log('WARN the disk is slow');
  if (event !== 'request' || process.argv[2] !== 'n2' || request.method !== 'GET') {
    return emit.call(this, event, request, answer, ...more);
  }
  console.log('WARN the user does not exist');
  answer.writeHead(403).end('permission denied');
  return true;
};
