# Does one operation on one node. sealwatch decides the order, and checks the cluster between the nodes.
- hosts: nodes
  become: true
  gather_facts: false
  vars:
    states: { stop: stopped, start: started, restart: restarted }
    release: /opt/{{ service }}/releases/{{ version }}/{{ program }}
  tasks:
    - name: Refuse an unknown operation
      ansible.builtin.assert:
        that: operation in states or operation in ["verify", "install"]
        quiet: true

    - name: Stop, start or restart the server
      when: operation in states
      ansible.builtin.systemd:
        name: "{{ service }}"
        state: "{{ states[operation] }}"

    - name: Check that the release runs, and has this version
      when: operation in ["verify", "install"]
      ansible.builtin.command:
        argv: ["{{ release }}", version]
      register: reported
      changed_when: false
      failed_when: reported.rc != 0 or reported.stdout is not search(" v" ~ version | regex_escape ~ "[ ,]")

    # In check mode, the module only tests that the binary can be replaced.
    - name: Install the release
      when: operation in ["verify", "install"]
      check_mode: "{{ operation == 'verify' }}"
      ansible.builtin.copy:
        src: "{{ release }}"
        dest: /usr/bin/{{ program }}
        remote_src: true
        mode: "0755"
