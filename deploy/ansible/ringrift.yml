# Installs or upgrades RingRift Health: ansible-playbook -i hosts ringrift.yml
# Place the release directory built by `pack:all` next to this file.
# The inventory must have one host in the "server" group and all other hosts in "gpus".
# For secure mode, add `-e secure=true`. To convert an existing cluster, also add `-e confirm=true`.
- name: Install the server
  hosts: server
  become: true
  tasks:
    - name: Copy install.sh and the archives
      ansible.builtin.copy:
        src: "{{ item }}"
        dest: /root/ringrift-release/
        mode: "0644"
      with_fileglob:
        - "{{ release | default('ringrift-0.4.0') }}/install.sh"
        - "{{ release | default('ringrift-0.4.0') }}/*.tar.gz"
    - name: Run the installer
      ansible.builtin.command: >-
        sh /root/ringrift-release/install.sh --json
        {{ '--secure' if secure | default(false) | bool else '' }}
        {{ '--yes' if confirm | default(false) | bool else '' }}
      register: up
      changed_when: up.rc == 0 and (up.stdout | from_json).changes != []
    - name: Show notes, such as a deferred systemd reload
      ansible.builtin.debug:
        msg: "{{ (up.stdout | from_json).notes }}"
      when: up is not skipped and (up.stdout | from_json).notes != []

- name: Install the GPU nodes
  hosts: gpus
  become: true
  tasks:
    - name: Join the cluster
      ansible.builtin.shell: "{{ (hostvars[groups.server[0]].up.stdout | from_json).join.installCommand | replace('sudo ', '') }} --json"
      register: joined
      changed_when: joined.rc == 0 and (joined.stdout | from_json).changes != []
    - name: Show notes, such as a deferred systemd reload
      ansible.builtin.debug:
        msg: "{{ (joined.stdout | from_json).notes }}"
      when: joined is not skipped and (joined.stdout | from_json).notes != []
