/** The commands around a node that runs. */
export const NODE_COMMANDS = ['node', 'group', 'rehearse', 'audit', 'admin', 'log'] as const;

export const isNodeCommand = (name: string | undefined): boolean => NODE_COMMANDS.some((command) => command === name);
